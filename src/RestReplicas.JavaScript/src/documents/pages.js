import { replaceParameter, valueOf } from '../arguments/query.js';
import { ReplicaStoreError } from '../shared/errors.js';
import { Deadline } from '../shared/waiting.js';
import { documentOfItem } from './reading.js';

/** @import * as api from '../../restreplicas.js' */
/** @import { Connection } from '../cluster/connection.js' */
/** @import { Options, Parameter, QueryRoute, StoreRequest } from '../types.js' */

/** A node gets this many milliseconds for its work on a page, in addition to nodeTimeout. */
export const PAGE_WORK = 1_000;

/** No further part is requested in this last share of a call's time. */
export const LAST_SHARE = 0.1;

/** As many documents as a node returns in one response, by default. */
export const MAX_PAGE_SIZE = 1_000;

/**
 * Returns the request for one page of a list or of sums.
 * @param {QueryRoute} route
 * @param {Parameter[]} parameters
 * @param {Options} options
 */
export function pageRequest(route, parameters, options) {
  const request = route.request(parameters, options);
  const headers = options.count ? { ...request.headers, prefer: 'count=exact' } : request.headers;
  return { ...request, headers, wait: PAGE_WORK, isQuery: true };
}

/**
 * Lets a node respond with a part if it cannot finish. The caller follows `next`.
 * @param {StoreRequest} request
 * @returns {StoreRequest}
 */
export function inParts(request) {
  const prefer = [request.headers?.prefer, 'partial'].filter(Boolean).join(', ');
  return { ...request, headers: { ...request.headers, prefer } };
}

/**
 * Throws unless a page has no count, or an exact one.
 * @param {api.Page<any>} page
 * @param {QueryRoute} route
 */
export function requireExactCount(page, route) {
  if (page.countIsExact === false) {
    throw unfinished(`counted all matches of ${route.path}`, page.hint);
  }
}

/**
 * @param {string} work what the node has not done
 * @param {string | undefined} hint the node's
 */
function unfinished(work, hint) {
  const advice = hint ?? 'Create an index for the filter, or raise timeout.';
  const message = `The node has stopped before it ${work}. ${advice}`;
  return new ReplicaStoreError(message, { statusCode: 422, problem: 'needs-index' });
}

/**
 * Returns all pages of sums, each with its JSON text. The pages after the first get a long time.
 * @param {Connection} connection
 * @param {QueryRoute} route
 * @param {Parameter[]} parameters
 * @param {Options} options
 * @returns {AsyncGenerator<{ page: any, text: string }, void>}
 */
export async function* readPages(connection, route, parameters, options) {
  let query = parameters;
  for (;;) {
    const beginsLong = query !== parameters;
    const reply = await connection.send({ ...inParts(pageRequest(route, query, options)), beginsLong });
    const page = reply.json();
    connection.reportHint(page);
    yield { page, text: reply.text };
    if (!page.next) {
      return;
    }

    query = replaceParameter(query, 'cursor', page.next);
  }
}

/**
 * Returns one full page, or fails. It fills the page from a node's parts. Without a limit, only the node knows the
 * size of a page, so the node fills the first one, and one document fills a later one.
 * @param {Connection} connection
 * @param {QueryRoute} route
 * @param {Parameter[]} parameters
 * @param {Options} options
 * @returns {Promise<api.Page<any>>}
 */
export async function readPage(connection, route, parameters, options) {
  const timeout = options.timeout ?? connection.timeout;
  const deadline = new Deadline(timeout);
  const limit = valueOf(parameters, 'limit');
  const request = pageRequest(route, parameters, options);
  const page = await connection.read(limit ? inParts(request) : request);
  requireExactCount(page, route);
  page.items = page.items.map(documentOfItem);

  while (page.next && page.items.length < Number(limit ?? 1)) {
    if (deadline.left < timeout * LAST_SHARE) {
      throw unfinished(`filled the page of ${route.path}`, undefined);
    }

    const missing = limit && String(Number(limit) - page.items.length);
    const query = replaceParameter(replaceParameter(parameters, 'limit', missing), 'cursor', page.next);
    const more = await connection.read(pageRequest(route, query, { ...options, count: false, timeout: deadline.left }));
    if (page.items.length === 0 && more.items.length > 0) {
      delete page.hint; // it explains why nothing was found
    }

    page.items = page.items.concat(more.items.map(documentOfItem));
    page.next = more.next;
  }

  return page;
}
