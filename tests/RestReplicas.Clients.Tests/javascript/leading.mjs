// An instance of a service that leads by a lease, and the check of what such instances have written.
import { same } from './support/checks.mjs';

/** @typedef {typeof import('restreplicas')} Client */

const PATIENCE = { timeout: 300_000 };

/**
 * Writes for as long as the fence lets it, and then waits for the lease again. It ignores the signal, as a process does
 * that is frozen between a look at the signal and its write. It prints the index of each tenure's token.
 * @param {Client} client
 * @param {string} nodes
 */
export async function lead(client, nodes) {
  const store = new client.ReplicaStore(nodes, PATIENCE);
  for (;;) {
    const lease = await store.lease('leader', { ttl: 2_000 });
    const tenure = lease.token.split('.')[1];
    try {
      for (;;) {
        await store.batch().fence(lease).put('work', 'latest', { token: lease.token }).execute();
        console.log(`wrote ${tenure}`);
        await new Promise(resolve => setTimeout(resolve, 50));
      }
    } catch (error) {
      const { lease: name, outcome, message } = Object(error);
      same([name, outcome, lease.signal.aborted], ['leader', 'notApplied', true], message);
      console.log(`fenced ${tenure}`);
    }
  }
}

/**
 * Reads the whole log: each write must have the token of the last acquisition before it. Returns the number of tenures
 * that have written.
 * @param {Client} client
 * @param {string} nodes
 */
export async function check(client, nodes) {
  const store = new client.ReplicaStore(nodes, PATIENCE);
  await store.collection('end').put('end', {});
  const writers = new Set();
  let token;
  for await (const { collection, id, version, value } of store.changes({ since: '0' })) {
    if (collection === 'end') {
      break;
    }

    if (id === 'leader.fence') {
      token = version;
    } else if (collection === 'work') {
      same(value.token, token, `the write ${version}`);
      writers.add(token);
    }
  }

  return writers.size;
}
