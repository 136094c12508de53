import { stringifyJson } from '../shared/numbers.js';
import { pause } from '../shared/waiting.js';

/** @import * as api from '../../restreplicas.js' */
/** @import { Options } from '../types.js' */
/** @import { SharedFeed } from './shared-feed.js' */
/** @typedef {(options: Options) => Promise<api.Page<any>>} PageReader */

/**
 * @typedef {object} WatchedPage
 * @property {api.Page<any>} page
 * @property {string} content Is equal for equal pages.
 * @property {number} revision The feed's, before the query. The page includes those changes, because the store's
 * session has seen the feed's position.
 */

/** A query rests for as long as it took, within these bounds in milliseconds. */
const MIN_WATCH_REST = 200;
const MAX_WATCH_REST = 2_000;

/** Reads the pages for all equal watches of a store. It sends a query only when a watch asks for a page. */
export class SharedQuery {
  /** @type {WeakMap<SharedFeed, Map<string, SharedQuery>>} */
  static #running = new WeakMap();

  #feed;
  #key;
  #read;
  #ending = new AbortController();
  #restsUntil = 0;
  #hasContact = true;

  /** @type {Set<() => void>} */
  #listeners = new Set();

  /** @type {Promise<WatchedPage> | undefined} */
  #first;

  /** @type {Promise<WatchedPage> | undefined} */
  #next;

  /** @type {WatchedPage | undefined} */
  #latest;

  /**
   * @param {SharedFeed} feed
   * @param {string} key
   * @param {PageReader} read
   */
  constructor(feed, key, read) {
    this.#feed = feed;
    this.#key = key;
    this.#read = read;
  }

  /**
   * @param {SharedFeed} feed
   * @param {string} key is equal for equal watches
   * @param {PageReader} read
   * @returns {SharedQuery}
   */
  static of(feed, key, read) {
    const queries = SharedQuery.#running.get(feed) ?? new Map();
    SharedQuery.#running.set(feed, queries);
    if (!queries.has(key)) {
      queries.set(key, new SharedQuery(feed, key, read));
    }

    return queries.get(key);
  }

  get hasContact() {
    return this.#hasContact && this.#feed.hasContact;
  }

  /**
   * Calls back when the feed or the contact has changed. Returns a function with which the listener leaves.
   * @param {() => void} listener
   */
  listen(listener) {
    const leaveFeed = this.#feed.listen(listener);
    this.#listeners.add(listener);
    return () => {
      leaveFeed();
      if (this.#listeners.delete(listener) && this.#listeners.size === 0) {
        this.#ending.abort();
        SharedQuery.#running.get(this.#feed)?.delete(this.#key);
      }
    };
  }

  /** A first page must show the store's own writes, so only watches that begin together share it. */
  readFirst() {
    this.#first ??= Promise.resolve().then(() => {
      this.#first = undefined;
      return this.#query({});
    });
    return this.#first;
  }

  async readNext() {
    if (this.#latest?.revision === this.#feed.revision) {
      return this.#latest;
    }

    this.#next ??= this.#queryAfterRest();
    return this.#next;
  }

  async #queryAfterRest() {
    await pause(this.#restsUntil - performance.now(), this.#ending.signal);
    try {
      return await this.#query({ timeout: Infinity, onContact: hasContact => this.#noteContact(hasContact) });
    } finally {
      this.#next = undefined;
      this.#noteContact(true); // between queries, only the feed can tell
    }
  }

  /** @param {Options} options */
  async #query(options) {
    const { revision } = this.#feed;
    const startedAt = performance.now();
    const page = await this.#read({ ...options, signal: this.#ending.signal });
    const readAt = performance.now();
    this.#restsUntil = readAt + Math.min(Math.max(readAt - startedAt, MIN_WATCH_REST), MAX_WATCH_REST);
    this.#latest = { page, revision, content: stringifyJson({ ...page, hint: undefined }) };
    return this.#latest;
  }

  /** @param {boolean} hasContact */
  #noteContact(hasContact) {
    this.#hasContact = hasContact;
    this.#listeners.forEach(listener => listener());
  }
}
