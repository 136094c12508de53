/** @import { Reply } from './reply.js' */

/** About the time in which a write reaches healthy followers, in milliseconds. */
const REPLICATION_TIME = 100;

/** What a store has written and read, so that its reads return nothing older. */
export class Session {
  #wroteAt = -Infinity;

  /**
   * The newest position, by the name of the cluster. Only a load balancer for several clusters names them.
   * @type {Map<string | undefined, string | undefined>}
   */
  #seen = new Map();

  /** Whether followers may lack the last write, so that a read had better go to the leader. */
  get hasJustWritten() {
    return performance.now() - this.#wroteAt < REPLICATION_TIME;
  }

  /** The newest position; undefined before the first reply, and behind a load balancer for several clusters. */
  get position() {
    return this.#seen.get(undefined);
  }

  /**
   * Returns the position that was seen, if the reply shows an older state.
   * @param {Reply} reply
   */
  missedBy(reply) {
    const seen = this.#seen.get(clusterOf(reply));
    const showsState = reply.ok || reply.status === 404 || (reply.status === 422 && reply.position !== undefined);
    return showsState && isBefore(reply.position, seen) ? seen : undefined;
  }

  /** @param {Reply} reply */
  record(reply) {
    const cluster = clusterOf(reply);
    const { position } = reply;
    if (isBefore(this.#seen.get(cluster), position)) {
      this.#seen.set(cluster, position);
    }
  }

  recordWrite() {
    this.#wroteAt = performance.now();
  }

  /**
   * Forgets what was seen of a cluster that was restored from an older state.
   * @param {Reply} reply
   */
  reset(reply) {
    this.#seen.delete(clusterOf(reply));
  }
}

/** @param {Reply} reply */
export function clusterOf(reply) {
  return reply.header('replica-cluster');
}

/**
 * Compares positions, which are term.index: 2.9 is before 2.10. No position is before all others.
 * @param {string | undefined} one
 * @param {string | undefined} other
 */
function isBefore(one, other) {
  if (other === undefined || one === other) {
    return false;
  }

  if (one === undefined) {
    return true;
  }

  const [term, index] = one.split('.');
  const [otherTerm, otherIndex] = other.split('.');
  return term === otherTerm ? Number(index) < Number(otherIndex) : Number(term) < Number(otherTerm);
}
