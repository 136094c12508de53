import { cancellableItems } from '../shared/iteration.js';
import { onAbort } from '../shared/waiting.js';
import { SharedFeed } from './shared-feed.js';
import { SharedQuery } from './shared-query.js';

/** @import * as api from '../../restreplicas.js' */
/** @import { Connection } from '../cluster/connection.js' */
/** @import { Options } from '../types.js' */
/** @import { PageReader } from './shared-query.js' */

/**
 * Returns the current page of a query, and again whenever it has changed.
 * @param {Connection} connection
 * @param {string} path the collection's
 * @param {Options} options
 * @param {PageReader} read
 * @param {string[]} filters the query's, by which equal watches are found
 * @returns {api.Watch<api.Page<any>>}
 */
export function watchPage(connection, path, { signal, onStatus, ...options }, read, filters) {
  const key = JSON.stringify([...filters, Object.entries(options).sort()]);
  const pages = cancellableItems(`The watch of ${path}`, signal, ending => {
    const feed = SharedFeed.of(connection, path);
    const query = SharedQuery.of(feed, key, more => read({ ...options, ...more }));
    return changedPages(feed, query, ending, setStatus);
  });
  const watch = Object.assign(pages, { status: /** @type {api.WatchStatus} */ ('connecting') });

  /** @param {api.WatchStatus} status */
  async function setStatus(status) {
    if (status === watch.status || watch.status === 'ended') {
      return;
    }

    watch.status = status;
    try {
      await onStatus?.(status);
    } catch (error) { // it must not end the other watches
      console.error('The onStatus of a watch has failed.', error);
    }
  }

  return watch;
}

/**
 * @param {SharedFeed} feed
 * @param {SharedQuery} query
 * @param {AbortSignal} signal
 * @param {(status: api.WatchStatus) => void} setStatus
 * @returns {AsyncGenerator<api.Page<any>, void>}
 */
async function* changedPages(feed, query, signal, setStatus) {
  let shown = '';
  let wake = () => {};
  const leave = query.listen(refresh);
  const stopWatching = onAbort(signal, end); // the program may never ask for another page

  function refresh() {
    wake();
    if (feed.failure) {
      setStatus('ended');
    } else if (shown) {
      setStatus(query.hasContact ? 'live' : 'reconnecting');
    }
  }

  function end() {
    stopWatching();
    leave();
    setStatus('ended');
  }

  try {
    for (;;) {
      const { page, content, revision } = await unlessAborted(shown ? query.readNext() : query.readFirst(), signal);
      if (content !== shown) {
        shown = content;
        refresh();
        yield copyOfJson(page);
      }

      while (feed.revision === revision && !feed.failure) {
        await unlessAborted(new Promise(resolve => wake = () => resolve(undefined)), signal);
      }

      if (feed.failure) {
        throw feed.failure.error;
      }
    }
  } finally {
    end();
  }
}

/**
 * Ends one watch's wait for a result that other watches may still need.
 * @template T
 * @param {Promise<T>} promise
 * @param {AbortSignal} signal
 * @returns {Promise<T>}
 */
function unlessAborted(promise, signal) {
  return new Promise((resolve, reject) => {
    const stopWatching = onAbort(signal, () => reject(signal.reason));
    promise.then(resolve, reject).finally(stopWatching);
    signal.throwIfAborted();
  });
}

/**
 * Each watch gets its own page, which the program may sort or change.
 * @param {any} value
 * @returns {any}
 */
function copyOfJson(value) {
  if (typeof value !== 'object' || value === null) {
    return value;
  }

  return Array.isArray(value)
    ? value.map(copyOfJson)
    : Object.fromEntries(Object.entries(value).map(([name, field]) => [name, copyOfJson(field)]));
}
