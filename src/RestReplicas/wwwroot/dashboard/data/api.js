// @ts-check
// Calls the API for documents. A request that fails throws a Refusal.

import { expiryOf, problemOf, request, sourceOf, versionOf } from '../shared/nodes.js';
import { parse } from './json.js';

/** @import { Action } from '../shared/action.js' */

/**
 * A document in a list.
 * @typedef {object} Item
 * @property {string} id
 * @property {string} version
 * @property {string} updatedAt
 * @property {string} [updatedBy]
 * @property {string} [expiresAt]
 * @property {Record<string, any>} document
 */

/**
 * A document as its text. Without a version, it is not stored yet.
 * @typedef {{ text: string, version?: string, expires?: string }} Stored
 */

/**
 * @typedef {object} Problem
 * @property {string} title
 * @property {string} detail
 * @property {string} [type]
 * @property {string} [parameter]
 * @property {string} [before] the last stored state before one that is not stored
 * @property {string} [index] the unique index that refuses a document
 * @property {string} [holder] the document that has the unique value
 * @property {string[]} [ids] stored documents that break a new unique index
 * @property {number} [offset] of a mistake in JSON, in bytes
 * @property {{ pointer: string, detail: string }[]} [errors] the places that do not fit the schema
 */

/**
 * @typedef {object} Options
 * @property {string} [method]
 * @property {Record<string, string>} [headers]
 * @property {string} [body]
 * @property {AbortSignal} [signal]
 * @property {Action} [action] to which a write belongs, so that the user can repeat it safely
 * @property {string} [idempotencyKey] in place of an action, for a write that takes several requests
 */

/** The number of pages that are read without asking the user. */
export const MAX_PAGES = 10;

export const JSON_BODY = { 'Content-Type': 'application/json' };

/** Lets a node respond with a part if it cannot finish. The caller follows `next`. */
export const IN_PARTS = { Prefer: 'partial' };

/** How long a node may work on a query, in milliseconds. */
export const QUERY_TIMEOUT = 10_000;

/** A node that is silent for longer than a query may take is frozen, and another one is asked. In milliseconds. */
export const LIST_TIMES = { timeout: 60_000, wait: QUERY_TIMEOUT + 2_000 };

/** The fields of a query's body, by their names in a URL. All others but `timeout` are filters. */
const STRING_FIELDS = ['sort', 'fields', 'cursor', 'group', 'sum', '.zone', '.at', '.until'];
const JSON_FIELDS = ['where', 'limit', 'preview'];

export class Refusal extends Error {
  /**
   * @param {number} status
   * @param {Problem} problem
   */
  constructor(status, problem) {
    super(problem.title);
    this.status = status;
    this.problem = problem;
  }
}

/**
 * Whether a request has ended because the user has left the page.
 * @param {unknown} error
 */
export const isAbort = error => error instanceof Error && error.name === 'AbortError';

/**
 * Returns a refusal, and throws any other error again.
 * @param {unknown} error
 */
export function asRefusal(error) {
  if (error instanceof Refusal) {
    return error;
  }

  throw error;
}

/**
 * Returns the path of a collection, or of something in it.
 * @param {string[]} names
 */
export const pathTo = (...names) => ['/v1', ...names.map(encodeURIComponent)].join('/');

/**
 * @param {string} path
 * @param {Options} [options]
 * @returns {Promise<Response>} a success, or 304
 */
export async function call(path, options = {}) {
  const response = await request(path, options);
  if (!response.ok && response.status !== 304) {
    throw new Refusal(response.status, await problemOf(response));
  }

  return response;
}

/**
 * Sends a query: in the body if it has `where`, and otherwise in the URL.
 * @param {string} path of the route that takes the query in the URL
 * @param {URLSearchParams} query
 * @param {Options} options
 */
export function callWithQuery(path, query, options) {
  if (!query.has('where')) {
    return call(`${path}?${query}`, options);
  }

  const action = options.method === 'DELETE' ? '_delete' : '_find';
  const route = path.includes('/_') ? path : `${path}/${action}`;
  const target = query.has('timeout') ? `${route}?timeout=${Number(query.get('timeout'))}` : route;
  const headers = { ...options.headers, ...JSON_BODY };
  return call(target, { ...options, method: 'POST', headers, body: bodyOf(query) });
}

/** @param {URLSearchParams} query */
function bodyOf(query) {
  /** @type {Record<string, unknown>} */
  const body = {};
  const filters = new URLSearchParams();
  for (const [name, value] of query) {
    if (JSON_FIELDS.includes(name)) {
      body[name] = parse(value);
    } else if (STRING_FIELDS.includes(name)) {
      body[name.replace('.', '')] = value;
    } else if (name !== 'timeout') {
      filters.append(name, value);
    }
  }

  return JSON.stringify({ ...body, filters: String(filters) || undefined });
}

/**
 * Like call, but returns undefined if there is nothing at the path.
 * @param {string} path
 * @param {Options} [options]
 */
export async function find(path, options) {
  try {
    return await call(path, options);
  } catch (error) {
    if (asRefusal(error).status === 404) {
      return undefined;
    }

    throw error;
  }
}

/**
 * @param {Response} response to a request for a document
 * @param {string} path
 * @returns {Promise<Stored>}
 */
export async function storedIn(response, path) {
  const text = await response.text();
  try {
    return { text, version: versionOf(response), expires: await expiryOf(response, path) };
  } catch { // that takes a second request if a proxy has dropped the header
    throw new Refusal(504, { title: 'No node could say when this document expires.', detail: 'Try again later.' });
  }
}

/**
 * Whether the document would vanish at once if it were stored. Nodes accept such a write.
 * @param {Stored} stored
 */
export const hasExpired = ({ expires }) => expires !== undefined && Date.parse(expires) <= Date.now();

/** Reads the pages of a list, of sums or of a preview, and adds up what they cost the node. */
export class PageReader {
  pages = 0;
  rows = 0;
  milliseconds = 0;
  source = '';
  usesIndex = false;

  /**
   * The position of the first page. Changes after it may be missing from what was read.
   * @type {string | undefined}
   */
  position;

  /**
   * The cursor of the next page.
   * @type {string | null}
   */
  next;

  #path;
  #query;
  #options;
  #parse;

  /**
   * @param {string} path
   * @param {URLSearchParams} query
   * @param {Options} options
   * @param {(text: string) => any} [parsePage] by default, numbers keep all their digits
   */
  constructor(path, query, options, parsePage = parse) {
    this.#path = path;
    this.#query = new URLSearchParams(query);
    this.#query.set('timeout', String(QUERY_TIMEOUT));
    this.#options = { headers: IN_PARTS, ...options, ...LIST_TIMES };
    this.#parse = parsePage;
    this.next = query.get('cursor');
  }

  /** Whether the last page has been read. */
  get isAtEnd() {
    return this.pages > 0 && !this.next;
  }

  /** Whether another page may be read without asking the user. */
  get mayContinue() {
    return !this.isAtEnd && this.pages < MAX_PAGES;
  }

  /** @param {number} [limit] */
  async read(limit) {
    if (limit) {
      this.#query.set('limit', String(limit));
    }

    if (this.next) {
      this.#query.set('cursor', this.next);
    }

    const response = await callWithQuery(this.#path, this.#query, this.#options);
    const page = this.#parse(await response.text());
    this.#options.signal?.throwIfAborted();
    const timing = response.headers.get('Server-Timing') ?? '';
    const [, duration = 0, rows = 0] = /dur=([\d.]+);desc="(\d+)/.exec(timing) ?? [];
    this.usesIndex = timing.includes(', index ');
    this.pages++;
    this.rows += Number(rows);
    this.milliseconds += Number(duration);
    this.source = sourceOf(response);
    this.position ??= response.headers.get('Replica-Position') ?? undefined;
    this.next = page.next;
    return page;
  }
}

/**
 * Counts the documents that the filters select. Sums can be continued, which the count of a list cannot.
 * @param {string} collection
 * @param {URLSearchParams} selection
 * @param {AbortSignal} signal
 * @returns {Promise<{ number: number, isExact: boolean, rows: number, position?: string }>} rows is what the node
 *   had to read
 */
export async function countDocuments(collection, selection, signal) {
  if (!selection.size) { // nodes maintain this number
    const options = { signal, headers: { Prefer: 'count=exact, partial' } };
    const { count, countIsExact } = await new PageReader(pathTo(collection), selection, options).read(1);
    return { number: count, isExact: countIsExact, rows: 0 };
  }

  const reader = new PageReader(pathTo(collection, '_summary'), selection, { signal });
  let number = 0;
  while (reader.mayContinue) {
    const { items } = await reader.read();
    number += items[0]?.count ?? 0;
  }

  return { number, isExact: reader.isAtEnd, rows: reader.rows, position: reader.position };
}
