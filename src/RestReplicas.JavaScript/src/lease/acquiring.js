import { CALL_OPTIONS, checkOptions } from '../arguments/options.js';
import { invalid } from '../arguments/values.js';
import { checkNotAborted, hasStatus, isUnanswered, ReplicaStoreError } from '../shared/errors.js';
import { Deadline, pause } from '../shared/waiting.js';
import { Lease, RENEWAL_SHARE, TRUSTED_SHARE } from './lease.js';
import { LeaseRecords } from './records.js';

/** @import { Connection } from '../cluster/connection.js' */
/** @import { Limits } from './records.js' */

const DEFAULT_TTL = 15_000;
const MAX_TTL = 24 * 60 * 60_000;

/** An instance that waits looks at the lease this often, in milliseconds. Looking is a read, so it fills no log. */
const LEASE_POLL_INTERVAL = 500;

/**
 * Waits until this program holds a lease, also while the cluster does not answer.
 * @param {Connection} connection
 * @param {unknown} name
 * @param {unknown} given the options
 */
export async function acquireLease(connection, name, given) {
  const options = checkOptions(given, [...CALL_OPTIONS, 'ttl', 'collection', 'holder']);
  const { ttl = DEFAULT_TTL, collection = 'leases', timeout = Infinity, holder, signal } = options;
  if (ttl > MAX_TTL) {
    throw invalid("The option 'ttl'", ttl, `Pass at most ${MAX_TTL}: the lease is renewed for as long as it is held.`);
  }

  const records = new LeaseRecords(connection, name, { collection, ttl, holder });
  const deadline = new Deadline(timeout);
  const limits = () => ({ signal, timeout: Math.max(connection.nodeTimeout, deadline.left) });
  for (;;) {
    let outage;
    try {
      const lease = await tryToAcquire(records, limits);
      if (lease) {
        return lease;
      }
    } catch (error) {
      if (!isUnanswered(error)) {
        throw error;
      }

      outage = error;
    }

    checkNotAborted(signal, `Waiting for the lease '${records.name}'`);
    if (deadline.left <= 0) {
      throw notAcquired(records.name, timeout, outage);
    }

    await pause(Math.min(LEASE_POLL_INTERVAL, deadline.left), signal);
  }
}

/**
 * Returns undefined if another instance holds the lease, or may hold it by now.
 * @param {LeaseRecords} records
 * @param {() => Limits} limits for the next request
 */
async function tryToAcquire(records, limits) {
  if (await records.isHeld(limits())) {
    return undefined;
  }

  try {
    let sentAt = performance.now();
    const token = await records.acquire(limits());

    // After a slow answer, as in a failover, little of the ttl may be left.
    if (performance.now() - sentAt > RENEWAL_SHARE * records.ttl) {
      sentAt = performance.now();
      await records.renew(token, limits());
    }

    const mayHaveExpired = performance.now() - sentAt >= TRUSTED_SHARE * records.ttl;
    return mayHaveExpired ? undefined : new Lease(records, token, sentAt);
  } catch (error) {
    if (hasStatus(error, 412)) {
      return undefined;
    }

    throw error;
  }
}

/**
 * @param {string} name
 * @param {number} timeout
 * @param {unknown} outage the error of the last attempt, if no node has answered it
 */
function notAcquired(name, timeout, outage) {
  const subject = `The lease '${name}' was not acquired within ${timeout} ms`;
  if (outage instanceof Error) {
    return new ReplicaStoreError(`${subject}: ${outage.message}`, { lease: name, cause: outage });
  }

  const details = { lease: name, statusCode: 412, problem: 'precondition-failed' };
  return new ReplicaStoreError(`${subject}: another instance holds it.`, details);
}
