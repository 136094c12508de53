// Programs that run while a C# test breaks the cluster. They expect no failure: any error ends them.
import { refused, same } from './support/checks.mjs';

/** @import { ReplicaStore } from 'restreplicas' */
/** @typedef {typeof import('restreplicas')} Client */

const PATIENCE = { timeout: 300_000 };

/**
 * Raises its own counter and a shared one until there is the document 'enough', reads after each write, and sees each
 * count in the feed: in order, once.
 * @param {Client} client
 * @param {string} nodes
 * @param {string} name
 * @param {string} shared
 */
export async function raise(client, nodes, name, shared) {
  const store = new client.ReplicaStore(nodes, PATIENCE);
  const counters = store.collection('counters');
  let [own, others, isEnough] = [0, 0, false];
  const following = (async () => {
    const counts = new Map();
    for await (const { id, kind, value } of counters.changes({ since: '0' })) {
      same(value.count, kind === 'created' ? 0 : counts.get(id) + 1, id);
      counts.set(id, value.count);
      isEnough ||= id === 'enough';
      if (id === `${name}-end`) {
        return;
      }
    }
  })();
  await counters.put(name, { owner: name, count: 0 });
  while (!isEnough) {
    const raised = await counters.update(name, counter => ({ ...counter, count: counter.count + 1 }));
    same(raised.value.count, ++own);
    same((await counters.get(name))?.value, raised.value);
    if (own % 4 === 0) {
      await counters.update(shared, counter => { counter.count++; });
      others++;
    }
  }

  await counters.put(`${name}-end`, { owner: name, count: 0 });
  await following;
  return own + others;
}

/**
 * Receptionists concurrently sell the nights of the same rooms, until there is the document 'enough'. Returns how many
 * bookings there are, and how many failed.
 * @param {Client} client
 * @param {string} nodes
 * @param {number} receptionists
 */
export async function sell(client, nodes, receptionists) {
  const store = new client.ReplicaStore(nodes, PATIENCE);
  const random = (/** @type {number} */ below) => Math.floor(Math.random() * below);
  let [sold, taken, isEnough] = [0, 0, false];
  const waiting = (async () => {
    const feed = store.collection('enough').changes({ since: '0' });
    await feed.next();
    isEnough = true;
    await feed.return();
  })();
  await Promise.all(Array.from({ length: receptionists }, async (_, receptionist) => {
    const own = new client.ReplicaStore(nodes, PATIENCE);
    const [nights, bookings] = ['nights', 'bookings'].map(name => own.collection(name));
    for (let guest = 0; !isEnough; guest++) {
      const [booking, room, first] = [`${receptionist}-${guest}`, random(20), guest + random(5)];
      const batch = own.batch().put(bookings, booking, { room, first });
      nightsOf(room, first).forEach(night => batch.add(nights, night, { booking }));
      await batch.execute().then(() => sold++, ({ statusCode, outcome, message }) => {
        same([statusCode, outcome], [412, 'notApplied'], message); // somebody else has one of the nights
        taken++;
      });
    }
  }));
  await waiting;
  await checkBookings(store, sold);
  return [sold, taken];
}

/**
 * @param {number} room
 * @param {number} first
 */
function nightsOf(room, first) {
  return [0, 1, 2].map(night => `${room}.${first + night}`);
}

/**
 * Each booking has its three nights, and no night belongs to a booking that does not exist.
 * @param {ReplicaStore} store
 * @param {number} sold
 */
async function checkBookings(store, sold) {
  const list = (/** @type {string} */ name) => store.collection(name).list({}, { consistency: 'linearizable' });
  const owners = new Map();
  for await (const { id, value: { booking } } of list('nights')) {
    owners.set(booking, [...owners.get(booking) ?? [], id]);
  }

  let count = 0;
  for await (const { id, value: { room, first } } of list('bookings')) {
    same(owners.get(id)?.sort(), nightsOf(room, first).sort(), id);
    count++;
  }

  same([count, owners.size], [sold, sold]);
}

/**
 * Two of three nodes are dead: what others have written can be read, and a write says that it did not happen, or may
 * have.
 * @param {Client} client
 * @param {string} nodes
 * @param {string} id
 */
export async function survive(client, nodes, id) {
  const patient = new client.ReplicaStore(nodes, PATIENCE).collection('counters');
  const brief = new client.ReplicaStore(nodes, { timeout: 3_000 }).collection('counters');
  same(typeof (await patient.get(id, { consistency: 'local' }))?.value.count, 'number');
  const { name, outcome, idempotencyKey, message } = await refused(brief.patch(id, {}));
  const isOutcomeValid = ['notApplied', 'unknown'].includes(outcome);
  same([name, isOutcomeValid, typeof idempotencyKey], ['ReplicaStoreError', true, 'string'], message);
  return message;
}
