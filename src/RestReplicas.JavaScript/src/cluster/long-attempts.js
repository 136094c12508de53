// An attempt is short, so that a frozen or cut-off node is left quickly. A node that responds "the time was too short"
// has proved that it can serve. It gets the rest of the call's time, for as long as it responds to probes.

import { onAbort, pause } from '../shared/waiting.js';
import { attempt } from './attempt.js';
import { hasParameter, isWriteRequest, MAX_NODE_WAIT } from './parameters.js';

/** @import { StoreRequest, Transport } from '../types.js' */
/** @import { Failure } from './attempt.js' */
/** @import { Reply } from './reply.js' */

/** A node may work for this share of a long attempt's time. */
const LONG_NODE_SHARE = 0.95;

/**
 * Whether a node has ended its work because of a timeout that the client has chosen.
 * @param {StoreRequest} request
 * @param {Reply} reply
 */
export function needsMoreTime(request, reply) {
  if (reply.ok) {
    const isCounted = request.isQuery && request.headers?.prefer?.includes('count=exact') && !reply.isHtml;
    return isCounted && choosesTimeout(request) && reply.json().countIsExact === false;
  }

  return reply.problem.type === 'needs-index' && choosesTimeout(request);
}

/** @param {StoreRequest} request */
export function choosesTimeout(request) {
  return (request.isQuery || isWriteRequest(request)) && !hasParameter(request.path, 'timeout');
}

/**
 * Sends a request with the longest timeout that the node accepts. Returns undefined if that gains no time.
 * @param {number} timeLeft the call's remaining time
 * @param {number} shortLimit
 * @param {(limit: number, timeout: number) => Promise<Reply | Failure>} send
 */
export async function sendWithLongestTimeout(timeLeft, shortLimit, send) {
  for (let limit = Math.min(timeLeft, MAX_NODE_WAIT); limit > shortLimit; limit /= 2) {
    const result = await send(limit, LONG_NODE_SHARE * limit);
    const refusesTimeout = 'status' in result && result.status === 400 && result.problem.parameter === 'timeout';
    if (!refusesTimeout) {
      return result;
    }
  }

  return undefined;
}

/**
 * Runs an attempt, and ends it like a timeout if the node does not respond to a probe.
 * @param {{ transport: Transport, address: string, interval: number }} probes a probe's limit is the interval, too
 * @param {AbortSignal | undefined} signal the program's signal
 * @param {(signal: AbortSignal) => Promise<Reply | Failure>} send
 * @returns {Promise<Reply | Failure>}
 */
export async function sendWhileAlive(probes, signal, send) {
  const ending = new AbortController();
  const end = () => ending.abort();
  const stopWatching = signal && onAbort(signal, end);
  if (signal?.aborted) {
    end();
  }

  probeUntilFailure(probes, ending.signal).then(end);
  try {
    const result = await send(ending.signal);
    return 'error' in result && ending.signal.aborted ? { ...result, isSilent: true } : result;
  } finally {
    end();
    stopWatching?.();
  }
}

/**
 * Probes the node until a probe fails. A response with any status shows that the node is alive.
 * @param {Parameters<typeof sendWhileAlive>[0]} probes
 * @param {AbortSignal} signal
 */
async function probeUntilFailure({ transport, address, interval }, signal) {
  const message = { address, path: '/health/live', method: 'GET', headers: {} };
  for (;;) {
    await pause(interval, signal);
    if (signal.aborted || 'error' in await attempt(transport, message, response => response.text(), interval, signal)) {
      return;
    }
  }
}
