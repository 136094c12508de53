import { documentPath, idOfResult } from '../arguments/names.js';
import { checkNotAborted, hasStatus, missingDocument, ReplicaStoreError } from '../shared/errors.js';
import { Deadline, pause } from '../shared/waiting.js';
import { StoredDigits } from './digits.js';
import { edit } from './edit.js';
import { readDocument } from './reading.js';
import { writeRequest, writtenVersion } from './writing.js';

/** @import * as api from '../../restreplicas.js' */
/** @import { Connection } from '../cluster/connection.js' */
/** @import { Options } from '../types.js' */
/** @typedef {(freshness: Options) => ReturnType<typeof readDocument>} DocumentReader */

/** Reads, changes and writes documents, and starts again when somebody else was faster. */
export class Updater {
  #connection;

  /**
   * The end of the last update of each document, by its path. A store's updates of one document take turns, because
   * each write would make all others start again.
   * @type {Map<string, Promise<void>>}
   */
  #lastTurns = new Map();

  /** @param {Connection} connection */
  constructor(connection) {
    this.#connection = connection;
  }

  /**
   * @param {{ name: string, path: string }} collection
   * @param {api.Id} id
   * @param {(value: any) => unknown} change
   * @param {Options} options
   */
  update(collection, id, change, options) {
    const path = documentPath(collection.path, id);
    const deadline = new Deadline(options.timeout ?? this.#connection.timeout);
    const turn = waitForTurn(this.#lastTurns.get(path), path, deadline, options.signal)
      .then(() => this.#run(collection, id, change, options, deadline));

    const forget = () => {
      if (this.#lastTurns.get(path) === end) {
        this.#lastTurns.delete(path);
      }
    };
    const end = turn.then(forget, forget);
    this.#lastTurns.set(path, end);
    return turn;
  }

  /**
   * @param {{ name: string, path: string }} collection
   * @param {api.Id} id
   * @param {(value: any) => unknown} change
   * @param {Options} options
   * @param {Deadline} deadline
   * @returns {Promise<api.Document<any>>}
   */
  async #run(collection, id, change, options, deadline) {
    /** @type {DocumentReader} */
    const read = freshness => {
      const how = { readsFromLeader: true, options: { ...freshness, signal: options.signal, timeout: deadline.left } };
      return readDocument(this.#connection, collection.path, id, how);
    };

    /** @param {Awaited<ReturnType<DocumentReader>>} stored */
    const prepare = async ({ document, text, contentOf }) => {
      if (!document) {
        throw missingDocument(collection.name, id);
      }

      return { document, ...await edit(new StoredDigits(text, contentOf), change) };
    };

    /** @type {string | undefined} */
    let minPosition;
    for (;;) {
      const { document, value, patch } = await prepareOrConfirm(read, minPosition, prepare, deadline);
      if (deadline.left <= 0) {
        throw new ReplicaStoreError(`The update of '${id}' in '${collection.name}' did not happen: its time is over.`);
      }

      const conditions = { ...options, ifVersion: document.version, timeout: deadline.left };
      const request = writeRequest('PATCH', documentPath(collection.path, id), patch, conditions);
      try {
        const reply = await this.#connection.send({ ...request, advice: 'read the document to learn that' });
        const keepsExpiry = document.expiresAt !== undefined && options.expires === undefined;
        const expiry = keepsExpiry && { expiresAt: document.expiresAt };
        return { id: idOfResult(id), value, version: writtenVersion(reply), ...expiry };
      } catch (error) {
        if (!hasStatus(error, 412) || error.outcome !== 'notApplied' || deadline.left <= 0) {
          throw error;
        }

        minPosition = error.currentVersion ?? undefined; // a cache may still have the old version
      }
    }
  }
}

/**
 * Reads a document, and prepares its write. The write's condition detects an outdated version. A failure leads to no
 * write, so it is reported only after a linearizable read.
 * @template T
 * @param {DocumentReader} read
 * @param {string | undefined} minPosition
 * @param {(stored: Awaited<ReturnType<DocumentReader>>) => Promise<T>} prepare
 * @param {Deadline} deadline
 */
async function prepareOrConfirm(read, minPosition, prepare, deadline) {
  const stored = await read({ minPosition });
  try {
    return await prepare(stored);
  } catch (error) {
    if (deadline.left <= 0) {
      const message = 'The update did not happen: it has failed, and no time was left to look for a newer version.';
      throw new ReplicaStoreError(message, { cause: error });
    }

    const newest = await read({ consistency: 'linearizable' });
    if (newest.document?.version === stored.document?.version) {
      throw error;
    }

    return prepare(newest);
  }
}

/**
 * @param {Promise<void> | undefined} previous the end of the update before this one
 * @param {string} path
 * @param {Deadline} deadline
 * @param {AbortSignal | undefined} signal
 */
async function waitForTurn(previous, path, deadline, signal) {
  if (!previous) {
    return;
  }

  await pause(deadline.left, signal, previous);
  checkNotAborted(signal, `The update of ${path}`);
  if (deadline.left <= 0) {
    throw new ReplicaStoreError(
      `The update of ${path} did not happen: earlier updates of the document in this program took all its time. `
      + 'Raise timeout, or use modify, increment or patch, which do not wait for each other.');
  }
}
