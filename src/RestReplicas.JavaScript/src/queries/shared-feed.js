import { withQuery } from '../arguments/query.js';
import { readEvents } from '../documents/feed.js';
import { hasStatus } from '../shared/errors.js';
import { pause } from '../shared/waiting.js';

/** @import { Connection } from '../cluster/connection.js' */

/** The pause after a change, in milliseconds. It bounds the feed's requests while a collection is busy. */
const SHARED_FEED_REST = 100;

/** Tells all watches that a store has on one collection when that collection may have changed. */
export class SharedFeed {
  /**
   * The running feeds of each store, by the collection's path.
   * @type {WeakMap<Connection, Map<string, SharedFeed>>}
   */
  static #running = new WeakMap();

  #connection;
  #path;
  #ending = new AbortController();

  /** @type {Set<() => void>} */
  #listeners = new Set();

  /** Grows whenever the collection may have changed. */
  revision = 0;
  hasContact = true;

  /** @type {{ error: unknown } | undefined} */
  failure;

  /**
   * @param {Connection} connection
   * @param {string} path
   */
  constructor(connection, path) {
    this.#connection = connection;
    this.#path = path;
  }

  /**
   * Returns the collection's feed, which runs until its last listener has left.
   * @param {Connection} connection
   * @param {string} path the collection's
   */
  static of(connection, path) {
    const feeds = SharedFeed.#running.get(connection) ?? new Map();
    SharedFeed.#running.set(connection, feeds);
    if (!feeds.has(path)) {
      feeds.set(path, new SharedFeed(connection, path).#start());
    }

    return /** @type {SharedFeed} */ (feeds.get(path));
  }

  /**
   * Calls back after each change of the public fields. Returns a function with which the listener leaves.
   * @param {() => void} listener
   */
  listen(listener) {
    this.#listeners.add(listener);
    return () => {
      if (this.#listeners.delete(listener) && this.#listeners.size === 0) {
        this.#stop();
      }
    };
  }

  #start() {
    this.#follow().catch(error => {
      this.#stop();
      this.failure = { error };
      this.#notify();
    });
    return this;
  }

  #notify() {
    this.#listeners.forEach(listener => listener());
  }

  #stop() {
    if (!this.#ending.signal.aborted) {
      this.#ending.abort();
      SharedFeed.#running.get(this.#connection)?.delete(this.#path);
    }
  }

  /** Runs until it throws. Each turn takes a position, and then reports that there may have been changes before it. */
  async #follow() {
    let since;
    for (;;) {
      since ??= await this.#readNewestPosition();
      this.revision++;
      this.#notify();
      await pause(SHARED_FEED_REST, this.#ending.signal);
      since = await this.#waitForChange(since);
    }
  }

  /** @returns {Promise<string>} */
  async #readNewestPosition() {
    const path = withQuery(`${this.#path}/_changes`, [['limit', '1']]);
    return (await this.#connection.read({ method: 'GET', path, options: this.#callOptions() })).next;
  }

  /**
   * Returns the position after the next change. Returns undefined if more changes have followed, or if the cluster has
   * lost the position: then the feed skips to the present.
   * @param {string} start
   * @returns {Promise<string | undefined>}
   */
  async #waitForChange(start) {
    let since = start;
    try {
      for (;;) {
        const page = await readEvents(this.#connection, this.#path, since, this.#callOptions(), [['limit', '1']]);
        if (page.events.length > 0 || page.emptied?.length > 0) {
          return page.more ? undefined : page.next;
        }

        since = page.next;
      }
    } catch (error) {
      if (hasStatus(error, 409, 410)) {
        return undefined;
      }

      throw error;
    }
  }

  #callOptions() {
    const onContact = (/** @type {boolean} */ hasContact) => {
      this.hasContact = hasContact;
      this.#notify();
    };
    return { signal: this.#ending.signal, timeout: Infinity, onContact };
  }
}
