import { replaceParameter, valueOf } from '../arguments/query.js';
import { Deadline } from '../shared/waiting.js';
import { inParts, MAX_PAGE_SIZE, pageRequest, requireExactCount } from './pages.js';
import { documentOfItem } from './reading.js';

/** @import * as api from '../../restreplicas.js' */
/** @import { Connection } from '../cluster/connection.js' */
/** @import { Options, Parameter, QueryRoute } from '../types.js' */

/** As many documents as a node skips. The client skips further ones by reading their ids. */
const MAX_OFFSET = 10_000;

const DEFAULT_PAGE_SIZE = 100;

/**
 * Returns the page at an offset. The page is full and its count is exact, or the call fails: a program computes the
 * next offset, and would miss the rest of a short page.
 * @param {Connection} connection
 * @param {QueryRoute} route
 * @param {Parameter[]} parameters
 * @param {Options} options
 * @returns {Promise<api.Page<any>>}
 */
export async function readNumberedPage(connection, route, parameters, options) {
  if (valueOf(parameters, 'cursor') !== undefined) {
    throw new TypeError("A page begins at an 'offset' or at a 'cursor'. Pass only one of them.");
  }

  const deadline = new Deadline(options.timeout ?? connection.timeout);
  const size = Number(valueOf(parameters, 'limit') ?? DEFAULT_PAGE_SIZE);
  const nodeOffset = Math.min(Number(options.offset), MAX_OFFSET);
  let toSkip = Number(options.offset) - nodeOffset;

  /** @type {api.Document<any>[]} */
  const items = [];

  /**
   * @param {Parameter} start an offset or a cursor
   * @param {boolean} [count]
   */
  async function readFrom(start, count) {
    const query = toSkip > 0
      ? withLimit(withOnlyIds(parameters), Math.min(toSkip, MAX_PAGE_SIZE))
      : withLimit(parameters, size - items.length);
    const request = pageRequest(route, [...query, start], { ...options, count, timeout: deadline.left });
    const part = await connection.read(inParts(request));
    if (toSkip > 0) {
      toSkip -= part.items.length;
    } else {
      items.push(...part.items.map(documentOfItem));
    }

    return part;
  }

  const first = await readFrom(['.offset', String(nodeOffset)], options.count);
  requireExactCount(first, route);

  let { next } = first;
  while (next && items.length < size) {
    next = (await readFrom(['cursor', next])).next;
  }

  return { ...first, items, next };
}

/**
 * @param {Parameter[]} parameters
 * @param {number} limit
 */
function withLimit(parameters, limit) {
  return replaceParameter(parameters, 'limit', String(limit));
}

/** @param {Parameter[]} parameters */
function withOnlyIds(parameters) {
  return replaceParameter(replaceParameter(parameters, '.omit', undefined), 'fields', '.id');
}
