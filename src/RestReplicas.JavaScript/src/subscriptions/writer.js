import { ReplicaBatch } from '../batch.js';
import { startTimer } from '../shared/waiting.js';
import { isOfCluster } from './failures.js';
import { readProgress } from './progress-document.js';
import { logIndexOf, progressBeforeListing } from './progress.js';

/** @import * as api from '../../restreplicas.js' */
/** @import { Connection } from '../cluster/connection.js' */
/** @import { SubscriptionFailures } from './failures.js' */
/** @import { Progress } from './progress.js' */
/** @import { SubscriptionSettings } from './settings.js' */

/**
 * The number of log entries by which the stored position may lag in a quiet collection. The subscription's own write
 * is an entry, too.
 */
const MAX_POSITION_LAG = 10;

/**
 * Calls the handler, and commits its batch together with the progress, during one tenure of the lease.
 *
 * Beside the fence, each batch requires the version of the progress that it continues. So a batch whose outcome was
 * unknown, and the batch of the next attempt, are never both applied.
 */
export class SubscriptionWriter {
  #connection;
  #settings;
  #tenure;

  /** @type {{ value: Progress, version: string } | null} */
  #stored = null;

  isInHandler = false;

  /**
   * @param {Connection} connection
   * @param {SubscriptionSettings} settings
   * @param {{ lease: api.Lease, signal: AbortSignal, interrupted: AbortSignal, failures: SubscriptionFailures }} tenure
   * interrupted is the handler's signal, which a stop aborts later than the tenure's signal
   */
  constructor(connection, settings, tenure) {
    this.#connection = connection;
    this.#settings = settings;
    this.#tenure = tenure;
  }

  /** The version of the stored progress; undefined if there is none. */
  get version() {
    return this.#stored?.version;
  }

  /** Returns the stored progress, or that of a new subscription. */
  async load() {
    this.#stored = await readProgress(this.#connection, this.#settings, this.#tenure.signal);
    return this.#stored?.value ?? progressBeforeListing({});
  }

  /**
   * Reports a failure of the change, and throws it unless the program skips the change.
   * @param {any} change as the feed has it
   * @param {Progress} progress once the change is handled
   * @param {{ isReplay: boolean }} origin
   */
  async handle({ document, ...change }, progress, { isReplay }) {
    const { lease, signal, failures } = this.#tenure;
    lease.signal.throwIfAborted();
    signal.throwIfAborted();
    const delivered = { ...change, value: document, position: progress.position };
    try {
      await this.#commit(await this.#callHandler(delivered, isReplay), progress);
    } catch (cause) {
      const canSkip = !isOfCluster(cause) && await this.#isProgressUnchanged();
      lease.signal.throwIfAborted();
      signal.throwIfAborted();
      const error = failures.record(cause, delivered, canSkip);

      // A stop does not wait for onError, which may itself be waiting for that stop.
      if (!await failures.report(error, signal)) {
        throw error;
      }

      await this.store(progress);
    }

    failures.recoverAt(change.id);
  }

  /**
   * Stores a progress that was made without a change, if the stored one lags too far.
   * @param {Progress} progress
   */
  async advance(progress) {
    if (!this.#stored || logIndexOf(progress.position) - logIndexOf(this.#stored.value.position) > MAX_POSITION_LAG) {
      await this.store(progress);
    }

    this.#tenure.failures.recover();
  }

  /** @param {Progress} progress */
  store(progress) {
    return this.#commit(new ReplicaBatch(this.#connection), progress);
  }

  /**
   * @param {api.FeedChange<any>} change
   * @param {boolean} isReplay
   */
  async #callHandler(change, isReplay) {
    const { handler, slowHandlerTime } = this.#settings;
    const { interrupted: signal, failures } = this.#tenure;
    const timer = startTimer(() => failures.reportSlowHandler(change, signal), slowHandlerTime);
    this.isInHandler = true;
    try {
      const filled = await ReplicaBatch.fill(this.#connection, batch => handler(change, { batch, signal, isReplay }));

      // Do not commit after an abort, because the handler may have returned early without the change's effects.
      signal.throwIfAborted();
      return filled;
    } finally {
      this.isInHandler = false;
      clearTimeout(timer);
    }
  }

  /**
   * Whether the progress is known to be unchanged. False in an outage, or after a late batch: any change would fail
   * then.
   */
  async #isProgressUnchanged() {
    try {
      const newest = await readProgress(this.#connection, this.#settings, this.#tenure.signal);
      return newest?.version === this.version;
    } catch {
      return false;
    }
  }

  /**
   * @param {ReplicaBatch} batch
   * @param {Progress} progress
   */
  async #commit(batch, progress) {
    const { collection, progressId } = this.#settings;
    if (this.#stored) {
      batch.put(collection, progressId, progress, { ifVersion: this.#stored.version });
    } else {
      batch.add(collection, progressId, progress);
    }

    // A stop does not abort this request, because the next instance would repeat the handler's other effects.
    const { lease } = this.#tenure;
    const version = await batch.fence(lease).execute({ signal: lease.signal });
    this.#stored = { value: progress, version };
  }
}
