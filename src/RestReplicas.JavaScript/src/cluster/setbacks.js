import { wasNotSent } from './attempt.js';

/** @import { Failure } from './attempt.js' */
/** @import { Reply } from './reply.js' */

/**
 * @typedef {object} Setback What an attempt without a final answer means for the call.
 * @property {string} reason The end of a sentence that begins with the node's address.
 * @property {number} rest For how many milliseconds the node is not asked again.
 * @property {boolean} mayHaveWritten
 * @property {boolean} [isSilence] Whether the node may only be slow.
 * @property {boolean} [isCrash] Whether the request may have caused an error in the node.
 * @property {string} [position]
 * @property {string} [request] The name of a bulk change that may have changed documents.
 * @property {unknown} [cause]
 */

/** About the time of a failover, in milliseconds. */
const FAILOVER_TIME = 100;

/** Proxies that limit rates may ask for an hour. */
const MAX_REST = 10_000;

const TEMPORARY_STATUSES = [307, 308, 408, 429, 500, 501, 502, 503, 504];

/**
 * Whether another attempt may get another answer.
 * @param {Reply} reply
 */
export function isTemporary(reply) {
  return !reply.ok && TEMPORARY_STATUSES.includes(reply.status);
}

/** @param {Reply} reply */
export function isRedirect(reply) {
  return reply.status === 307 || reply.status === 308;
}

/**
 * @param {Reply} reply a temporary one
 * @returns {Setback}
 */
export function setbackOfReply(reply) {
  if (isRedirect(reply)) {
    const reason = `says that the leader is at ${reply.header('location')}, which does not respond`;
    return { reason, rest: 0, mayHaveWritten: false };
  }

  const { status, problem: { detail, outcome, position } } = reply;
  const explanation = String(detail ?? 'it is no node of RestReplicas, or a proxy in front of one').replace(/\.$/, '');
  const retryAfter = status === 429 ? 1_000 * Number(reply.header('retry-after')) || 0 : 0;
  return {
    reason: `responds with ${status}: ${explanation}`,
    rest: Math.max(FAILOVER_TIME, Math.min(retryAfter, MAX_REST)),
    mayHaveWritten: outcome === undefined ? [500, 502, 504].includes(status) : outcome !== 'none',
    isCrash: status === 500,
    position,
    request: reply.request,
  };
}

/**
 * @param {Failure} failure
 * @param {number} nodeTimeout
 * @returns {Setback}
 */
export function setbackOfFailure(failure, nodeTimeout) {
  const { error, isSilent } = failure;
  if (isSilent) {
    const reason = 'did not respond in time';
    return { reason, rest: nodeTimeout, mayHaveWritten: true, isSilence: true, cause: error };
  }

  return {
    reason: `broke off or is not there (${error?.cause?.message || error?.cause?.code || error?.message})`,
    rest: FAILOVER_TIME,
    mayHaveWritten: !wasNotSent(failure),
    cause: error,
  };
}
