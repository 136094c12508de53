import { hasStatus, ReplicaStoreError } from '../shared/errors.js';
import { pause } from '../shared/waiting.js';

/** @import * as api from '../../restreplicas.js' */
/** @import { SubscriptionSettings } from './settings.js' */

/** The pause after a failure begins with this many milliseconds, and doubles up to the longest one. */
const FIRST_FAILURE_PAUSE = 250;
const LONGEST_FAILURE_PAUSE = 30_000;

/**
 * Whether an error comes from an outage, a refused key or a full disk, or leaves the outcome of a write unknown.
 * @param {unknown} error
 * @param {number} [depth] how many causes are followed: they may form a circle
 * @returns {boolean}
 */
export function isOfCluster(error, depth = 8) {
  if (error instanceof ReplicaStoreError) {
    return error.outcome === 'unknown' || !hasStatus(error, 400, 404, 409, 412, 413, 422);
  }

  const causes = error instanceof AggregateError ? error.errors : [Object(error).cause];
  return depth > 0 && causes.some(cause => isOfCluster(cause, depth - 1));
}

/** @implements {api.SubscriptionFailure} */
class SubscriptionError extends Error {
  name = 'SubscriptionError';
  isSkipped = false;

  /**
   * @param {string} message
   * @param {{ cause: unknown, change?: api.FeedChange<any>, attempts: number, canSkip: boolean }} details
   */
  constructor(message, { cause, change, attempts, canSkip }) {
    super(message);
    this.id = change?.id;
    this.cause = cause;
    this.attempts = attempts;
    this.canSkip = canSkip;

    // These are not enumerable, so that a logged error does not show the document.
    Object.defineProperties(this, { change: { value: change }, skip: { value: this.skip.bind(this) } });
  }

  skip() {
    this.isSkipped = this.canSkip;
  }
}

/** Counts the failures of a subscription, reports them to the program, and pauses after them. */
export class SubscriptionFailures {
  #settings;
  #show;
  #pause = FIRST_FAILURE_PAUSE;

  /**
   * The last failure that counts as an attempt. During a listing, other changes may succeed between two attempts.
   * @type {SubscriptionError | undefined}
   */
  #counted;

  /**
   * @param {SubscriptionSettings} settings
   * @param {(error: SubscriptionError | undefined) => void} show sets the subscription's error
   */
  constructor(settings, show) {
    this.#settings = settings;
    this.#show = show;
  }

  /**
   * @param {unknown} cause
   * @param {api.FeedChange<any>} [change]
   */
  record(cause, change, canSkip = false) {
    const place = change ? ` at the document '${change.id}'` : '';
    const message = `${this.#settings.title} has failed${place}, and tries again: ${Object(cause).message ?? cause}`;
    const attempts = this.#attemptsAt(change?.id) + (canSkip ? 1 : 0);
    const error = new SubscriptionError(message, { cause, change, attempts, canSkip });
    if (canSkip) {
      this.#counted = error;
    }

    this.#show(error);
    return error;
  }

  /**
   * Calls the program's callback, and returns whether it skips the change.
   * @param {SubscriptionError} error
   * @param {AbortSignal} signal
   */
  async report(error, signal) {
    const { onError } = this.#settings;
    let hasReturned = false;
    async function call() {
      try {
        await onError(error);
        hasReturned = true;
      } catch (failure) {
        console.error('The onError of a subscription has failed.', failure);
      }
    }

    await pause(LONGEST_FAILURE_PAUSE, signal, call());
    return hasReturned && error.isSkipped;
  }

  /**
   * @param {api.FeedChange<any>} change
   * @param {AbortSignal} signal
   */
  reportSlowHandler(change, signal) {
    const { title, slowHandlerTime } = this.#settings;
    const cause = new Error(`The handler has not returned within ${slowHandlerTime} ms (slowHandlerTime).`);
    const details = { cause, change, attempts: this.#attemptsAt(change.id), canSkip: false };
    const error = new SubscriptionError(`${title} waits at the document '${change.id}': ${cause.message}`, details);
    this.#show(error);
    this.report(error, signal);
  }

  /**
   * Reports a failure that the writer has not reported, and waits, unless the signal is its reason.
   * @param {unknown} cause
   * @param {AbortSignal} signal
   */
  async pauseAfter(cause, signal) {
    if (signal.aborted) {
      return;
    }

    if (!(cause instanceof SubscriptionError)) {
      await this.report(this.record(cause), signal);
    }

    await pause(this.#pause, signal);
    this.#pause = Math.min(2 * this.#pause, LONGEST_FAILURE_PAUSE);
  }

  /**
   * Notes that a change of this document is handled or skipped.
   * @param {string | undefined} id
   */
  recoverAt(id) {
    if (this.#counted?.id === id) {
      this.#counted = undefined;
    }

    this.#show(undefined);
    this.#pause = FIRST_FAILURE_PAUSE;
  }

  /** Notes that no change waits for this instance. */
  recover() {
    this.recoverAt(this.#counted?.id);
  }

  /** @param {string | undefined} id */
  #attemptsAt(id) {
    return this.#counted && this.#counted.id === id ? this.#counted.attempts : 0;
  }
}
