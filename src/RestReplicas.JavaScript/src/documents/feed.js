import { replaceParameter, withParameters, withQuery } from '../arguments/query.js';
import { cancellableItems } from '../shared/iteration.js';
import { pause } from '../shared/waiting.js';

/** @import * as api from '../../restreplicas.js' */
/** @import { Connection } from '../cluster/connection.js' */
/** @import { Options, Parameter } from '../types.js' */

/** How long a node waits for a change, in milliseconds. A frozen node is noticed after this time. */
const FEED_WAIT = 5_000;

/** @type {Parameter[]} */
const WHOLE_CHANGES = [['include', 'document'], ['limit', '1000']];

/** A request line has at most 8,192 bytes. The rest is for the path and the feed's other parameters. */
const MAX_FILTER_LENGTH = 7_500;

/**
 * A browser has six connections to a host over HTTP/1.1, and a feed that waits at a node occupies one. So only two
 * feeds of a page wait, and the others ask at intervals. XMLHttpRequest exists in pages and their workers only.
 */
const MAX_WAITING_FEEDS = 'XMLHttpRequest' in globalThis ? 2 : Infinity;
const POLL_INTERVAL = 500;

/** Of all stores. */
let waitingFeeds = 0;

/**
 * Returns the position from which a feed has everything that later reads do not show.
 * @param {Connection} connection
 * @param {string} path a collection's, or '/v1'
 * @param {Options} options
 * @returns {Promise<string>}
 */
export async function readPosition(connection, path, options) {
  const { next } = await connection.read({ method: 'GET', path: `${path}/_changes?limit=1`, options });
  return connection.session.position ?? next; // the node may be behind what the store has seen
}

/**
 * Returns the changes of a collection, or of all.
 * @param {Connection} connection
 * @param {string} path a collection's, or '/v1'
 * @param {Options} options
 * @param {string} [where] a filter as JSON text
 */
export function followChanges(connection, path, options, where) {
  const extent = extentOf(options, where);
  const generate = (/** @type {AbortSignal} */ signal) => readChanges(connection, path, { ...options, signal }, extent);
  return cancellableItems(`The feed of ${path}`, options.signal, generate);
}

/**
 * Returns the parameters that say what the pages of a feed should have.
 * @param {Options} options
 * @param {string | undefined} where
 */
function extentOf({ id, idPrefix, includePrevious }, where) {
  if (where !== undefined && encodeURIComponent(where).length > MAX_FILTER_LENGTH) {
    throw new TypeError(
      `The filter is too long for the change feed, which takes ${MAX_FILTER_LENGTH} characters in a URL. `
      + 'Use fewer values, and test the rest in your program.');
  }

  const content = includePrevious ? replaceParameter(WHOLE_CHANGES, 'include', 'document,previous') : WHOLE_CHANGES;
  return withParameters(content, { '.id': id, '.id[prefix]': idPrefix, '.where': where });
}

/**
 * @param {Connection} connection
 * @param {string} path
 * @param {Options} options
 * @param {Parameter[]} extent
 * @returns {AsyncGenerator<api.FeedChange<any>, void>}
 */
async function* readChanges(connection, path, options, extent) {
  // 'now' is no position to continue from: it would skip what happens during a failover, or before a restart.
  const start = options.since ?? 'now';
  let since = start === 'now' ? await readPosition(connection, path, options) : start;
  for (;;) {
    const { events, next } = await readEvents(connection, path, since, { ...options, timeout: Infinity }, extent);
    for (const { position, changes } of events) {
      for (const [index, { document, ...change }] of changes.entries()) {
        // Until the last change of a batch is processed, the position is the one before the batch.
        yield { ...change, value: document, position: index === changes.length - 1 ? position : since };
      }

      since = position;
    }

    since = next;
  }
}

/**
 * Returns the next page of a feed. If there are no changes, that takes a while.
 * @param {Connection} connection
 * @param {string} path
 * @param {string} since
 * @param {Options} options
 * @param {Parameter[]} [extent] what the page should have
 */
export async function readEvents(connection, path, since, options, extent = WHOLE_CHANGES) {
  /** @param {number} wait */
  function ask(wait) {
    /** @type {Parameter[]} */
    const query = [['since', since], ...extent, ['wait', `${wait}`]];
    const target = withQuery(`${path}/_changes`, query);
    return connection.read({ method: 'GET', path: target, options, wait, leavesStaleNode: true });
  }

  if (waitingFeeds < MAX_WAITING_FEEDS) {
    waitingFeeds++;
    try {
      return await ask(FEED_WAIT);
    } finally {
      waitingFeeds--;
    }
  }

  const page = await ask(0);
  if (page.events.length === 0 && !page.more) {
    await pause(POLL_INTERVAL, options.signal);
  }

  return page;
}
