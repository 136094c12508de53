// What the tests on real nodes share.
import { toArray } from './checks.mjs';
import { client, NODES } from './environment.mjs';

/** @import { ReplicaStore } from 'restreplicas' */

/**
 * @param {object} [options] the store's
 * @param {string} [path] is appended to each node's address
 */
export function connect(options, path = '') {
  if (!NODES) {
    throw new Error('Set NODES to the addresses of a running cluster, separated by commas.');
  }

  return new client.ReplicaStore(NODES.split(',').map(node => node + path), { timeout: 300_000, ...options });
}

/** Returns a name for a collection or a lease that no other test uses, in this run or another one. */
export function uniqueName() {
  return `js-${crypto.randomUUID()}`;
}

/**
 * Returns an empty collection of the test's own.
 * @param {ReplicaStore} [store]
 */
export function newCollection(store = connect()) {
  return store.collection(uniqueName());
}

/**
 * Returns a new collection with ten bookings, b0 to b9.
 * @param {ReplicaStore} [store]
 */
export async function tenBookings(store = connect()) {
  const bookings = newCollection(store);
  const batch = store.batch();
  for (let n = 0; n < 10; n++) {
    batch.put(bookings, `b${n}`, { n, room: n % 2, price: 0.1 });
  }

  await batch.execute();
  return bookings;
}

/**
 * Returns a time at which the history has all earlier writes and no later ones, however busy the cluster is.
 * @param {ReplicaStore} store
 */
export async function createRestorePoint(store) {
  const markers = newCollection(store);
  await store.batch().put(markers, 'a', {}).execute();
  const [{ updatedAt = '' }] = await toArray(markers.list());
  const time = new Date(Date.parse(updatedAt) + 1);
  await markers.get('a', { '.at': time }); // waits until the log has reached the time
  return time;
}

/** @param {{ id: string }[]} items */
export function idsOf(items) {
  return items.map(({ id }) => id).join(' ');
}

/**
 * @param {import('restreplicas').ReplicaCollection<any>} collection
 * @param {import('restreplicas').Query} [query]
 */
export async function listedIds(collection, query) {
  return idsOf(await toArray(collection.list(query)));
}
