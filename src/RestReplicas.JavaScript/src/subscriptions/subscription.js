import { CALL_OPTIONS, checkOptions } from '../arguments/options.js';
import { invalid } from '../arguments/values.js';
import { linkSignals, runAsLeader } from '../lease/leading.js';
import { bindMethods } from '../shared/binding.js';
import { ReplicaStoreError } from '../shared/errors.js';
import { pause, startTimer } from '../shared/waiting.js';
import { SubscriptionBacklog } from './backlog.js';
import { SubscriptionFailures } from './failures.js';
import { PositionLoss, progressAfterLoss } from './loss.js';
import { isLogPosition } from './progress-document.js';
import { SubscriptionReader } from './reader.js';
import { subscriptionSettings } from './settings.js';
import { PositionLostError, SubscriptionSource } from './source.js';
import { SubscriptionWriter } from './writer.js';

/** @import * as api from '../../restreplicas.js' */
/** @import { Connection } from '../cluster/connection.js' */
/** @import { SubscriptionHandler } from './settings.js' */

/** A stop waits this many milliseconds for an aborted handler, which may itself be waiting for the stop. */
const ABORTED_HANDLER_WAIT = 5_000;

/**
 * Handles changes while this instance holds the subscription's lease, and waits for the lease otherwise.
 * @implements {api.ReplicaSubscription}
 */
export class Subscription {
  #connection;
  #settings;
  #stopping = new AbortController();
  #interrupting = new AbortController();
  #failures;
  #running;

  /** @type {SubscriptionWriter | undefined} */
  #writer;

  isLeading = false;

  /** @type {api.SubscriptionFailure | undefined} */
  error;

  /**
   * @param {Connection} connection
   * @param {string} source the collection whose changes are handled
   * @param {unknown} name
   * @param {SubscriptionHandler} handler
   * @param {unknown} options
   */
  constructor(connection, source, name, handler, options) {
    this.#connection = connection;
    this.#settings = subscriptionSettings(source, name, handler, options);
    this.#failures = new SubscriptionFailures(this.#settings, error => this.error = error);
    bindMethods(this, Subscription);
    this.#running = this.#run();
  }

  /** @param {unknown} [options] */
  getLag(options) {
    return this.#askBacklog(backlog => backlog.readLag(), 'could not read its lag', options);
  }

  /**
   * @param {unknown} position
   * @param {unknown} [options]
   */
  async waitFor(position, options) {
    if (!isLogPosition(position)) {
      throw invalid('The position', position, "Pass a write's version, such as '7.48213'.");
    }

    await this.#askBacklog(backlog => backlog.waitFor(position), `has not reached ${position}`, options);
  }

  async stop() {
    this.#stopping.abort();
    await pause(this.#settings.stopTimeout, undefined, this.#running);
    this.#interrupting.abort();
    await pause(ABORTED_HANDLER_WAIT, undefined, this.#running);
    if (!this.#writer?.isInHandler) {
      await this.#running;
    }
  }

  /**
   * @template T
   * @param {(backlog: SubscriptionBacklog) => Promise<T>} ask
   * @param {string} failure
   * @param {unknown} options
   */
  async #askBacklog(ask, failure, options) {
    const { signal, timeout = this.#connection.timeout } = checkOptions(options, CALL_OPTIONS);
    const late = new AbortController();
    const timer = startTimer(() => late.abort(), timeout);
    const limited = linkSignals([signal, late.signal]);
    try {
      return await ask(new SubscriptionBacklog(this.#connection, this.#settings, limited.signal));
    } catch (cause) {
      if (!late.signal.aborted) {
        throw cause;
      }

      const advice = this.error?.message ?? 'Check the cluster, and the instance that runs the handler.';
      throw new ReplicaStoreError(`${this.#settings.title} ${failure} in time. ${advice}`, { cause });
    } finally {
      clearTimeout(timer);
      limited.unlink();
    }
  }

  async #run() {
    const { leaseName, collection, ttl, holder } = this.#settings;
    const { signal, unlink } = linkSignals([this.#stopping.signal, this.#settings.signal]);
    const options = { collection, ttl, holder, signal };
    while (!signal.aborted) {
      try {
        await runAsLeader(this.#connection, leaseName, (lease, leading) => this.#lead(lease, leading), options);
      } catch (error) {
        await this.#failures.pauseAfter(error, signal);
        this.error = undefined; // the next attempt may wait for the lease without end
      }
    }

    unlink();
  }

  /**
   * Continues from the stored progress, again after each failure, until the signal aborts.
   * @param {api.Lease} lease
   * @param {AbortSignal} signal
   */
  async #lead(lease, signal) {
    this.isLeading = true;
    const source = new SubscriptionSource(this.#connection, this.#settings.source, signal);

    // The program's signal interrupts immediately, because the handler may watch that signal itself.
    const ended = new AbortController();
    const interruption = linkSignals([lease.signal, this.#interrupting.signal, this.#settings.signal, ended.signal]);
    const tenure = { lease, signal, interrupted: interruption.signal, failures: this.#failures };
    const writer = new SubscriptionWriter(this.#connection, this.#settings, tenure);
    this.#writer = writer;
    let loss = new PositionLoss();
    while (!signal.aborted) {
      try {
        const stored = await writer.load();
        const start = loss.isConfirmedFor(writer.version) ? progressAfterLoss(stored, this.#settings) : stored;
        await new SubscriptionReader(source, writer, start).run();
      } catch (error) {
        if (error instanceof PositionLostError) {
          loss.record(writer.version);
        } else if (!lease.signal.aborted) {
          loss = new PositionLoss(); // another node's log may have the position
          await this.#failures.pauseAfter(error, signal);
        }
      }
    }

    ended.abort(); // for work that a handler left running
    interruption.unlink();
    this.isLeading = false;
    this.#failures.recover();
  }
}
