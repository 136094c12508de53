import { ReplicaStoreError } from '../shared/errors.js';
import { Deadline, pause } from '../shared/waiting.js';
import { attempt } from './attempt.js';
import { choosesTimeout, needsMoreTime, sendWhileAlive, sendWithLongestTimeout } from './long-attempts.js';
import { isSessionRead, isWriteRequest, NODE_SHARE, pathOfAttempt } from './parameters.js';
import { Reply } from './reply.js';
import { clusterOf } from './session.js';
import { isRedirect, isTemporary, setbackOfFailure, setbackOfReply } from './setbacks.js';

/** @import * as api from '../../restreplicas.js' */
/** @import { HttpResponse, KnownNode, Problem, StoreRequest } from '../types.js' */
/** @import { Connection } from './connection.js' */
/** @import { Setback } from './setbacks.js' */

const MAX_REDIRECTS = 5;

/** Limits the attempts that end in a server error, because retries do not help if the request causes the error. */
const MAX_CRASHES = 3;

/** A silent node may only be slow, so the limit of the next attempt is doubled, up to this many milliseconds. */
const MAX_SILENCE = 30_000;

/** The random pause between attempts grows by this many milliseconds with each failure, up to MAX_BACKOFF. */
const BACKOFF_STEP = 20;
const MAX_BACKOFF = 480;

/** A large body gets one more second for each megabyte. */
const BYTES_PER_MILLISECOND = 1_000;

/** Sends a request to one node after the other, until an answer is final or the time is over. */
export class Call {
  #connection;
  #request;
  #headers;
  #deadline;
  #isSessionRead;

  /** How long a node may be silent. */
  #limit;
  #probeInterval;
  #failures = 0;
  #crashes = 0;
  #redirects = 0;

  /** Whether an earlier attempt may have applied the write. */
  #isInDoubt = false;

  /**
   * The last response that has named a bulk change. Its advice says whether a repeat can finish the change, so a later
   * failure of another node must not hide it.
   * @type {{ failed: KnownNode, setback: Setback } | undefined}
   */
  #named;

  /**
   * The position that a node has to wait for, after one has answered with an older state than the session has seen.
   * @type {string | undefined}
   */
  #sessionPosition;

  /**
   * @param {Connection} connection
   * @param {StoreRequest} request
   */
  constructor(connection, request) {
    this.isWrite = isWriteRequest(request);
    this.#connection = connection;
    this.#request = request;
    this.#headers = connection.headersOf(request, this.isWrite);
    this.#deadline = new Deadline(request.options.timeout ?? connection.timeout);
    this.#isSessionRead = isSessionRead(request);
    this.#limit = connection.nodeTimeout + (request.wait ?? 0) + (request.body?.length ?? 0) / BYTES_PER_MILLISECOND;
    this.#probeInterval = connection.nodeTimeout;
  }

  /** The request, for messages. */
  get title() {
    return `${this.#request.method} ${this.#request.path}`;
  }

  async run() {
    let node = this.#chooseNode();
    for (;;) {
      this.#checkNotAborted();
      const result = await this.#ask(node);
      if ('error' in result) {
        this.#checkIsOfNetwork(result);
        node = await this.#recover(node, setbackOfFailure(result, this.#connection.nodeTimeout));
      } else if (isTemporary(result)) {
        node = this.#leaderNamedBy(node, result) ?? await this.#recover(node, setbackOfReply(result));
      } else if (this.#satisfiesSession(result)) {
        this.#learnFrom(this.#responder(node, result), result);
        return this.#accept(result);
      }
    }
  }

  #chooseNode() {
    const { nodes, session } = this.#connection;
    const readsOwnWrite = this.#isSessionRead && session.hasJustWritten;
    return this.isWrite || this.#request.readsFromLeader || readsOwnWrite ? nodes.forWrite() : nodes.forRead();
  }

  /**
   * Makes a short attempt, and then a long one if the node needs more time. A request that begins long leaves half of
   * the time to the other nodes.
   * @param {KnownNode} node
   */
  async #ask(node) {
    const { signal } = this.#request.options;
    const shortLimit = Math.max(1, Math.min(this.#limit, this.#deadline.left));
    const beginsLong = this.#request.beginsLong && this.#failures === 0 && choosesTimeout(this.#request);
    const continued = beginsLong && await this.#askLong(node.address, this.#deadline.left / 2, shortLimit);
    if (continued) {
      return continued;
    }

    const short = await this.#send(node.address, shortLimit, NODE_SHARE * shortLimit, signal);
    if ('error' in short || !needsMoreTime(this.#request, short) || this.#missedPosition(short)) {
      return short;
    }

    return await this.#askLong(this.#responder(node, short).address, this.#deadline.left, shortLimit) ?? short;
  }

  /**
   * Returns undefined if a long attempt would gain no time.
   * @param {string} address
   * @param {number} longest
   * @param {number} shortLimit
   */
  #askLong(address, longest, shortLimit) {
    const probes = { transport: this.#connection.transport, address, interval: this.#probeInterval };
    return sendWithLongestTimeout(longest, shortLimit, (limit, timeout) => (
      sendWhileAlive(probes, this.#request.options.signal, alive => this.#send(address, limit, timeout, alive))));
  }

  /**
   * @param {string} address
   * @param {number} limit how long the node may be silent
   * @param {number} timeout how long the node may work or wait
   * @param {AbortSignal | undefined} signal
   */
  async #send(address, limit, timeout, signal) {
    const { method, body, wantsBytes } = this.#request;
    const path = pathOfAttempt(this.#request, timeout, this.#sessionPosition);
    const message = { address, path, method, headers: this.#headers, body };

    /** @type {(response: HttpResponse) => Promise<string | ArrayBuffer>} */
    const readBody = response => wantsBytes ? response.arrayBuffer() : response.text();
    const result = await attempt(this.#connection.transport, message, readBody, limit, signal);
    return 'error' in result ? result : new Reply(result.response, result.body, this);
  }

  /**
   * Returns the node that has responded. After a followed redirect, that node differs from the asked node.
   * @param {KnownNode} asked
   * @param {Reply} reply
   */
  #responder(asked, { redirectedTo }) {
    return (redirectedTo && this.#connection.nodes.followRedirect(asked, redirectedTo, this.#request.path)) || asked;
  }

  /**
   * Returns the session's position if the node is behind that position, and was not yet asked to wait.
   * @param {Reply} reply
   */
  #missedPosition(reply) {
    const mayMiss = this.#isSessionRead && this.#sessionPosition === undefined;
    return mayMiss ? this.#connection.session.missedBy(reply) : undefined;
  }

  /**
   * Returns the leader to which a reply redirects, if that node can be asked now.
   * @param {KnownNode} node
   * @param {Reply} reply
   */
  #leaderNamedBy(node, reply) {
    if (!isRedirect(reply) || this.#redirects === MAX_REDIRECTS) {
      return undefined;
    }

    this.#redirects++;
    const leader = this.#connection.nodes.followRedirect(node, reply.header('location'), this.#request.path);
    return leader && leader.backAt <= performance.now() ? leader : undefined;
  }

  /**
   * Waits until the next attempt is due, and returns its node. Throws if there will be none.
   * @param {KnownNode} failed
   * @param {Setback} setback
   */
  async #recover(failed, setback) {
    this.#isInDoubt ||= this.isWrite && setback.mayHaveWritten;
    if (setback.request !== undefined) {
      this.#named = { failed, setback };
    }

    this.#checkNotAborted(); // before the node is blamed
    this.#failures++;
    this.#crashes += setback.isCrash ? 1 : 0;
    this.#redirects = 0;
    if (setback.isSilence && this.#limit < MAX_SILENCE) {
      this.#limit *= 2;
      this.#probeInterval *= 2;
    }

    if (setback.isSilence || this.#failures > 1) { // after one quick failure, the next node usually responds
      this.#request.options.onContact?.(false);
    }

    failed.backAt = performance.now() + setback.rest;
    const next = this.#chooseNode();
    const backoff = Math.random() * Math.min(BACKOFF_STEP * this.#failures, MAX_BACKOFF);
    const delay = Math.max(next.backAt - performance.now(), backoff);
    if (delay >= this.#deadline.left || this.#crashes === MAX_CRASHES) {
      const reported = this.#named ?? { failed, setback };
      const { reason, position, cause } = reported.setback;
      throw this.#unanswered(`failed: ${reported.failed.address} ${reason}`, { position, cause });
    }

    await pause(delay, this.#request.options.signal);
    return next;
  }

  /**
   * Whether a reply may be returned. After a stale reply, the next attempt asks for the session's position.
   * @param {Reply} reply
   */
  #satisfiesSession(reply) {
    if (!this.#isSessionRead) {
      return true;
    }

    if (this.#sessionPosition === undefined) {
      this.#sessionPosition = this.#missedPosition(reply);
      return this.#sessionPosition === undefined;
    }

    if (reply.status === 409) { // the position was lost when the cluster was restored from a backup
      this.#connection.session.reset(reply);
      this.#sessionPosition = undefined;
      return false;
    }

    return true;
  }

  /**
   * @param {KnownNode} node
   * @param {Reply} reply a final reply
   */
  #learnFrom(node, reply) {
    const { nodes, session, discovery } = this.#connection;
    session.record(reply);
    this.#request.options.onContact?.(!reply.isStale);
    if (this.isWrite && reply.ok) {
      session.recordWrite();
      nodes.leader = node;
    }

    // Leave a stale node: a node that is cut off keeps responding, but its feed stays empty.
    if (this.#request.leavesStaleNode && reply.isStale) {
      nodes.leaveReader(node);
    }

    // Skip discovery behind a load balancer for several clusters, or the store would learn only one cluster's nodes.
    if (clusterOf(reply) === undefined) {
      discovery.refreshFrom(node);
    }
  }

  /**
   * Returns a final reply, or throws if it is a refusal.
   * @param {Reply} reply
   */
  #accept(reply) {
    if ((reply.ok && !reply.isHtml) || this.#request.accepts?.(reply.status, reply.problem)) {
      return reply;
    }

    // Clear the doubt only if the refusal went through the log, which knows the key of earlier attempts.
    this.#isInDoubt &&= reply.position === undefined;
    const { problem } = reply;
    const detail = problem.detail
      ?? `${this.title} got the status ${reply.status}, but not from a node of RestReplicas.`;
    throw this.#error(this.#isInDoubt ? `${detail} An earlier attempt may have happened.` : detail, {
      statusCode: reply.status,
      problem: problem.type,
      currentVersion: problem.current,
      position: problem.position ?? reply.position,
      operation: operationOf(problem),
      index: problem.index,
      holder: problem.holder,
      ids: problem.ids,
      errors: problem.errors,
      ...this.isWrite && problem.outcome === 'committed' && { outcome: 'applied' },
      ...this.isWrite && problem.outcome === 'unknown' && { outcome: 'unknown' },
      ...reply.request !== undefined && { request: reply.request },
    });
  }

  #checkNotAborted() {
    const { signal } = this.#request.options;
    if (signal?.aborted) {
      throw this.#unanswered('was aborted', { name: 'AbortError', cause: signal.reason });
    }
  }

  /**
   * Throws an error of the program's fetch unchanged. Next.js, for one, learns that a page is dynamic by catching its
   * own error.
   * @param {{ error: any, isOfNetwork: boolean }} failure
   */
  #checkIsOfNetwork({ error, isOfNetwork }) {
    if (isOfNetwork) {
      return;
    }

    if (this.#isInDoubt) {
      throw this.#unanswered(`could not be sent again (${error?.message})`, { cause: error });
    }

    throw error;
  }

  /**
   * Returns the error of a call that ends without a final reply.
   * @param {string} event
   * @param {Partial<api.ReplicaStoreError>} details
   */
  #unanswered(event, details) {
    const name = this.#named?.setback.request;
    const advice = name === undefined
      ? this.#request.advice ?? 'repeat it with the same idempotencyKey to learn that'
      : `the request's name, for an undo, is ${name}`;
    const outcome = this.#isInDoubt ? ` It may have happened: ${advice}.` : ' It did not happen.';
    return this.#error(`${this.title} ${event}.${this.isWrite ? outcome : ''}`, details);
  }

  /**
   * @param {string} message
   * @param {Partial<api.ReplicaStoreError>} details
   */
  #error(message, details) {
    const outcome = this.#isInDoubt ? 'unknown' : 'notApplied';
    const idempotencyKey = this.#headers['idempotency-key'];
    const named = this.#named && { request: this.#named.setback.request };
    return new ReplicaStoreError(message, { outcome, idempotencyKey, ...named, ...details });
  }
}

/**
 * Returns the number of the operation that a problem concerns. For a batch that is not valid, only its path tells.
 * @param {Problem} problem
 */
function operationOf({ operation, path }) {
  const number = /^\/operations\/(\d+)/.exec(path ?? '')?.[1];
  return operation ?? (number === undefined ? undefined : Number(number));
}
