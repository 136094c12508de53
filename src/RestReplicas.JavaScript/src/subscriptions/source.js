import { withQuery } from '../arguments/query.js';
import { readEvents, readPosition } from '../documents/feed.js';
import { inParts, PAGE_WORK } from '../documents/pages.js';
import { logIndexOf } from './progress.js';

/** @import { Connection } from '../cluster/connection.js' */
/** @import { Parameter } from '../types.js' */
/** @typedef {{ position: string, changes: any[] }} FeedEntry */
/** @typedef {{ events: FeedEntry[], next: string }} FeedPage */

/** How long a node that is behind may wait for an entry, in milliseconds. */
const ENTRY_WAIT = 1_000;

/** The log was trimmed beyond the subscription's position, or the cluster was restored from a backup. */
export class PositionLostError extends Error {}

/** Reads the documents and the changes of the collection that a subscription follows. */
export class SubscriptionSource {
  #connection;
  #path;
  #signal;

  /**
   * @param {Connection} connection
   * @param {string} collection
   * @param {AbortSignal} signal
   */
  constructor(connection, collection, signal) {
    this.collection = collection;
    this.#connection = connection;
    this.#path = `/v1/${encodeURIComponent(collection)}`;
    this.#signal = signal;
  }

  /**
   * Returns the page of documents after an id, and the position of the state that it shows.
   * @param {string | undefined} lastId
   * @returns {Promise<{ items: any[], next: string | null, position: string }>}
   */
  async readDocuments(lastId) {
    const path = withQuery(this.#path, lastId === undefined ? [] : [['.id[gt]', JSON.stringify(lastId)]]);

    // The state must include every change that was handled.
    const options = { signal: this.#signal, consistency: 'linearizable' };
    const reply = await this.#connection.send(inParts({ method: 'GET', path, options, wait: PAGE_WORK }));
    if (reply.position === undefined) {
      throw new Error(`The response to GET ${this.#path} lacks the header Replica-Position. Let the proxy pass it on.`);
    }

    return { ...reply.json(), position: reply.position };
  }

  /**
   * Returns a page of the changes after a position. If there are none, that takes a while.
   * @param {string} since
   */
  waitForChanges(since) {
    return pageOfFeed(readEvents(this.#connection, this.#path, since, { signal: this.#signal, timeout: Infinity }));
  }

  /**
   * Returns a page of the changes after a position, without waiting for any.
   * @param {string} since
   * @param {number} [limit] the number of log entries
   */
  readChanges(since, limit = 100) {
    return this.#readFeed([['since', since], ['include', 'document'], ['limit', `${limit}`]], 0);
  }

  readPosition() {
    return readPosition(this.#connection, this.#path, { signal: this.#signal });
  }

  /**
   * Returns the ids in all changes of a log entry. A feed without documents also has the changes of erased versions.
   * @param {string} before a position before the entry
   * @param {string} entry
   * @returns {Promise<string[]>}
   */
  async readIds(before, entry) {
    let since = before;
    while (logIndexOf(since) < logIndexOf(entry)) {
      const { events, next } = await this.#readFeed([['since', since]], ENTRY_WAIT);
      const found = events.find(({ position }) => position === entry);
      if (found) {
        return found.changes.map(({ id }) => id);
      }

      since = next;
    }

    throw new PositionLostError();
  }

  /**
   * @param {Parameter[]} query
   * @param {number} wait
   */
  #readFeed(query, wait) {
    const path = withQuery(`${this.#path}/_changes`, [...query, ['wait', `${wait}`]]);
    return pageOfFeed(this.#connection.read({ method: 'GET', path, options: { signal: this.#signal }, wait }));
  }
}

/**
 * Throws a PositionLostError if the cluster does not have the changes.
 * @param {Promise<FeedPage>} call
 */
async function pageOfFeed(call) {
  try {
    return await call;
  } catch (error) {
    const { problem } = Object(error);
    throw problem === 'history-gone' || problem === 'write-lost' ? new PositionLostError() : error;
  }
}
