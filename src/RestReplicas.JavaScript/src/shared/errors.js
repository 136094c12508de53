/** @import * as api from '../../restreplicas.js' */

/**
 * The cluster refused a request, or did not answer in time.
 * @implements {api.ReplicaStoreError}
 */
export class ReplicaStoreError extends Error {
  /** @type {api.ReplicaStoreError['outcome']} */
  outcome = 'notApplied';

  /**
   * @param {string} message
   * @param {Partial<api.ReplicaStoreError>} [details]
   */
  constructor(message, details) {
    super(message);
    this.name = 'ReplicaStoreError';
    Object.assign(this, details);
  }
}

/**
 * Returns the error of a change whose document does not exist.
 * @param {string} collection its name
 * @param {api.Id} id
 */
export function missingDocument(collection, id) {
  const message = `There is no document '${id}' in '${collection}', so nothing was changed.`;
  return new ReplicaStoreError(message, { statusCode: 404, problem: 'not-found' });
}

/**
 * @param {unknown} error
 * @param {string[]} problems
 */
export function isProblem(error, ...problems) {
  return error instanceof ReplicaStoreError && problems.includes(Object(error).problem);
}

/**
 * Whether a node or a proxy has refused a request with one of these statuses.
 * @param {unknown} error
 * @param {number[]} statuses
 * @returns {error is api.ReplicaStoreError}
 */
export function hasStatus(error, ...statuses) {
  const status = error instanceof ReplicaStoreError && /** @type {api.ReplicaStoreError} */ (error).statusCode;
  return typeof status === 'number' && statuses.includes(status);
}

/**
 * Whether a node has refused a request because it has no such route, as when the store's address ends with /v1. Nodes
 * give that the status and type of a missing document, so only the text tells.
 * @param {unknown} detail the problem's, or the message of its error
 */
export function saysUnknownRoute(detail) {
  return typeof detail === 'string' && detail.startsWith('There is no such route.');
}

/**
 * Whether a call has failed because no node answered in time, or because it was aborted.
 * @param {unknown} error
 */
export function isUnanswered(error) {
  return error instanceof ReplicaStoreError && /** @type {api.ReplicaStoreError} */ (error).statusCode === undefined;
}

/**
 * Throws if the program has aborted the call. Use it where no write is in doubt.
 * @param {AbortSignal | undefined} signal
 * @param {string} subject the call, as the beginning of a sentence
 */
export function checkNotAborted(signal, subject) {
  if (signal?.aborted) {
    throw new ReplicaStoreError(`${subject} was aborted.`, { name: 'AbortError', cause: signal.reason });
  }
}
