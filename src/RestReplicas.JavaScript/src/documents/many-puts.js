import { documentText } from '../arguments/json.js';
import { nameText } from '../arguments/names.js';
import { invalid } from '../arguments/values.js';
import { ReplicaBatch } from '../batch.js';
import { hasStatus, isProblem, ReplicaStoreError } from '../shared/errors.js';

/** @import * as api from '../../restreplicas.js' */
/** @import { Connection } from '../cluster/connection.js' */
/** @import { Options } from '../types.js' */

/** About a quarter of what a node takes by default, so that other clients' writes do not wait long. */
const MAX_BATCH_LENGTH = 2 ** 20;

/** Stores a sequence of documents in batches, one after the other. */
export class ManyPuts {
  #connection;
  #collection;
  #options;

  /**
   * The JSON of the documents that are not sent yet, by id.
   * @type {Map<string, string>}
   */
  #pending = new Map();
  #pendingLength = 0;
  #maxOperations = 1000;
  #stored = 0;

  /**
   * @param {Connection} connection
   * @param {string} collection its name
   * @param {Options} options
   */
  constructor(connection, collection, options) {
    this.#connection = connection;
    this.#collection = collection;
    this.#options = options;
  }

  /**
   * Returns the number of stored documents.
   * @param {Iterable<unknown> | AsyncIterable<unknown>} entries
   */
  async run(entries) {
    if (typeof entries !== 'object' || !entries || !(Symbol.iterator in entries || Symbol.asyncIterator in entries)) {
      throw invalid('The argument for the documents', entries, 'Pass a Map, or other pairs of an id and a document.');
    }

    try {
      for await (const entry of entries) {
        await this.#add(entry);
      }

      await this.#flush();
      return this.#stored;
    } catch (error) {
      throw incompletePut(this.#stored, error);
    }
  }

  /** @param {unknown} entry */
  async #add(entry) {
    if (!Array.isArray(entry) || entry.length !== 2) {
      throw invalid('An entry', entry, 'Pass pairs of an id and a document: books.map(book => [book.isbn, book]).');
    }

    const id = nameText(entry[0], 'The id');
    const json = documentText(entry[1]);

    // A batch has each document once. As with single puts, the later one wins.
    const isFull = this.#pending.size >= this.#maxOperations || this.#pendingLength + json.length > MAX_BATCH_LENGTH;
    if (isFull || this.#pending.has(id)) {
      await this.#flush();
    }

    this.#pending.set(id, json);
    this.#pendingLength += json.length;
  }

  async #flush() {
    while (this.#pending.size > 0) {
      const sent = [...this.#pending].slice(0, this.#maxOperations);
      const batch = new ReplicaBatch(this.#connection);
      sent.forEach(([id, json]) => batch.put(this.#collection, id, json));
      try {
        await batch.execute(this.#options);
        sent.forEach(([id]) => this.#pending.delete(id));
        this.#stored += sent.length;
      } catch (error) {
        if (sent.length === 1 || !isBatchTooLarge(error)) {
          throw error;
        }

        this.#maxOperations = Math.floor(sent.length / 2);
      }
    }

    this.#pendingLength = 0;
  }
}

/**
 * Whether the cluster has lower limits than its defaults, or the documents have many unique values.
 * @param {unknown} error
 */
function isBatchTooLarge(error) {
  // A node names the first operation beyond its limit.
  return isProblem(error, 'too-large', 'too-many-values') || (hasStatus(error, 400) && (error.operation ?? 0) > 0);
}

/**
 * @param {number} stored
 * @param {unknown} cause also what the program's iterator throws
 */
function incompletePut(stored, cause) {
  const refusal = /** @type {Partial<api.ReplicaStoreError>} */ (cause instanceof ReplicaStoreError ? cause : {});
  const { name = 'ReplicaStoreError', statusCode, problem, id, index, holder, errors } = refusal;
  const ofDocument = id === undefined ? '.' : `, and correct or leave out '${id}', which was refused:`;
  const reason = cause instanceof Error ? cause.message : String(cause);
  const known = stored > 0 ? 'applied' : 'notApplied';
  const outcome = refusal.outcome === 'unknown' ? 'unknown' : known;
  return new ReplicaStoreError(
    `The first ${stored} documents are stored. To continue, skip them${ofDocument} ${reason}`,
    { name, outcome, stored, statusCode, problem, id, index, holder, errors, cause });
}
