import { bindMethods } from '../shared/binding.js';
import { hasStatus, isUnanswered, ReplicaStoreError } from '../shared/errors.js';
import { pause, startTimer } from '../shared/waiting.js';
import { registerFence } from './fence.js';

/** @import * as api from '../../restreplicas.js' */
/** @import { LeaseRecords } from './records.js' */

/** The share of the ttl after which a lease is renewed. */
export const RENEWAL_SHARE = 0.25;

/** The share of the ttl after which the signal aborts. The rest is for late timers, and for clocks that differ. */
export const TRUSTED_SHARE = 0.8;

/** The share of the ttl between a renewal that has failed and the next one. */
const RETRY_SHARE = 0.02;

/**
 * A lease that this program has acquired. Times count from when a request was first sent, which is before the cluster
 * begins to count.
 * @implements {api.Lease}
 */
export class Lease {
  #records;
  #ending = new AbortController();

  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #expiry;

  /**
   * Why the last renewal has failed.
   * @type {unknown}
   */
  #lastFailure;

  /**
   * @param {LeaseRecords} records
   * @param {string} token
   * @param {number} sentAt the time of performance.now() before the lease was acquired or last renewed
   */
  constructor(records, token, sentAt) {
    this.#records = records;
    this.name = records.name;
    this.token = token;
    this.signal = this.#ending.signal;
    bindMethods(this, Lease);

    registerFence({
      name: records.name,
      collection: records.collection,
      signal: this.signal,
      checks: records.checksOf(token),
      onBroken: reason => this.#end(reason),
    });
    this.#trustFrom(sentAt);
    this.#keepRenewing(sentAt);
  }

  async release() {
    this.#end(this.#endError('was released'));
    try {
      await this.#records.release(this.token, { timeout: this.#records.ttl });
    } catch (error) {
      if (!hasStatus(error, 404, 412) && !isUnanswered(error)) { // in these cases the lease is over, or expires
        throw error;
      }
    }
  }

  /** @param {number} acquiredAt */
  async #keepRenewing(acquiredAt) {
    const { ttl } = this.#records;
    let dueAt = acquiredAt + RENEWAL_SHARE * ttl;
    while (!this.signal.aborted) {
      await pause(dueAt - performance.now(), this.signal);
      const sentAt = performance.now();
      const isRenewed = await this.#renew(sentAt);
      dueAt = isRenewed ? sentAt + RENEWAL_SHARE * ttl : performance.now() + RETRY_SHARE * ttl;
    }
  }

  /** @param {number} sentAt */
  async #renew(sentAt) {
    try {
      await this.#records.renew(this.token, { signal: this.signal, timeout: Infinity });
    } catch (error) {
      this.#lastFailure = error;
      if (hasStatus(error, 412)) {
        this.#end(this.#endError('has expired, or its documents were changed'));
      }

      return false;
    }

    this.#lastFailure = undefined;
    this.#trustFrom(sentAt);
    return true;
  }

  /** @param {number} sentAt */
  #trustFrom(sentAt) {
    clearTimeout(this.#expiry);
    if (!this.signal.aborted) {
      const left = sentAt + TRUSTED_SHARE * this.#records.ttl - performance.now();
      this.#expiry = startTimer(() => this.#end(this.#endError('was not renewed in time')), left);
    }
  }

  /** @param {Error} reason */
  #end(reason) {
    clearTimeout(this.#expiry);
    this.#ending.abort(reason);
  }

  /** @param {string} event */
  #endError(event) {
    return new ReplicaStoreError(`The lease '${this.name}' ${event}.`, { lease: this.name, cause: this.#lastFailure });
  }
}
