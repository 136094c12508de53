// What programs do with the client for JavaScript, on real nodes. They know of no failure: any error ends them.
import { refused, same } from './checks.mjs';

/** @typedef {import('restreplicas')} Client */

const PATIENCE = { timeout: 300_000 };

/** Raises its own counter and a shared one until there is the document 'enough', reads after each write, and sees each count in the feed: in order, once. */
/** @param {Client} client @param {string} nodes @param {string} name @param {string} shared */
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

/** Receptionists sell the nights of the same rooms, all at once, until there is the document 'enough'. Returns how many bookings there are, and how many failed. */
/** @param {Client} client @param {string} nodes @param {number} receptionists */
export async function sell(client, nodes, receptionists) {
  const store = new client.ReplicaStore(nodes, PATIENCE);
  const random = (/** @type {number} */ below) => Math.floor(Math.random() * below);
  const nightsOf = (/** @type {number} */ room, /** @type {number} */ first) => [0, 1, 2].map(night => `${room}.${first + night}`);
  let [sold, taken, isEnough] = [0, 0, false];
  const waiting = (async () => {
    for await (const _ of store.collection('enough').changes({ since: '0' })) {
      isEnough = true;
      return;
    }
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
  const owners = new Map();
  for await (const { id, value: { booking } } of store.collection('nights').list({}, { consistency: 'linearizable' })) {
    owners.set(booking, [...owners.get(booking) ?? [], id]);
  }

  let count = 0;
  for await (const { id, value: { room, first } } of store.collection('bookings').list({}, { consistency: 'linearizable' })) {
    same(owners.get(id)?.sort(), nightsOf(room, first).sort(), id);
    count++;
  }

  same([count, owners.size], [sold, sold]);
  return [sold, taken];
}

/** A long list, while documents come and go between those that stay. */
/** @param {Client} client @param {string} nodes @param {string} name */
export async function list(client, nodes, name) {
  const store = new client.ReplicaStore(nodes, PATIENCE);
  const documents = store.collection(name);
  const ids = Array.from({ length: 1_000 }, (_, i) => String(i).padStart(4, '0'));
  for (let i = 0; i < ids.length; i += 500) {
    const batch = store.batch();
    ids.slice(i, i + 500).forEach(id => batch.put(documents, id, { n: Number(id) % 7 }));
    await batch.execute();
  }

  /** @type {string[]} */ const seen = [];
  for await (const { id, value } of documents.list({ sort: 'n', limit: 50 })) {
    seen.push(...ids.includes(id) ? [id] : []);
    if (seen.length % 100 === 1) {
      await documents.put(`new-${seen.length}`, { n: value.n });
      await documents.delete(`new-${seen.length - 100}`);
    }
  }

  same(seen.sort(), ids);
}

/** Through proxies that set headers for caches, compress and redirect. */
/** @param {Client} client @param {string} nodes @param {string} name */
export async function use(client, nodes, name) {
  const documents = new client.ReplicaStore(nodes, PATIENCE).collection(name);
  await documents.put('stays', '{"text":"é","long":12345678901234567890}');
  await documents.put('ends', { text: 'é' }, { expires: '12h' });
  const end = (await documents.get('ends'))?.expiresAt;
  same(typeof end, 'string');
  for (const [id, expiresAt] of [['stays', undefined], ['ends', end]]) {
    const updated = await documents.update(String(id), document => ({ ...document, n: 1 }));
    same(await documents.get(String(id)), { id, value: updated.value, version: updated.version, expiresAt });
    same((await refused(documents.add(String(id), {}))).statusCode, 412);
  }

  const store = new client.ReplicaStore(nodes, PATIENCE);
  same(await (await store.fetch(`/v1/${name}/stays?consistency=linearizable`)).text(), '{"text":"é","long":12345678901234567890,"n":1}');
  same([await documents.delete('stays'), await documents.delete('stays'), await documents.get('stays')], [true, false, null]);
  const one = await documents.put('one', { n: 0 });
  await Promise.all(Array.from({ length: 50 }, () => documents.update('one', document => { document.n++; })));
  same((await documents.get('one'))?.value, { n: 50 });
  for await (const { id, position } of documents.changes({ since: one.version })) {
    same([id, position !== one.version], ['one', true]);
    break;
  }
}

/** What was deleted by mistake is read as it was, and comes back. */
/** @param {Client} client @param {string} nodes @param {string} name */
export async function recover(client, nodes, name) {
  const store = new client.ReplicaStore(nodes, PATIENCE);
  const bookings = store.collection(name);
  await store.batch().put(bookings, 'a', { n: 1 }).put(bookings, 'b', { n: 2 }).execute();
  await new Promise(resolve => setTimeout(resolve, 1_100)); // what many documents were is known to the last second
  const before = new Date();
  await store.batch().delete(bookings, 'a').delete(bookings, 'b').execute();
  same([await bookings.get('a'), (await bookings.get('a', { '.at': before }))?.value], [null, { n: 1 }]);
  same(await bookings.restore(before, { n: 1 }), { restored: 1, changed: 0 });
  same(await bookings.restore(before, 'n=1'), { restored: 0, changed: 0 });
  const versions = [];
  for await (const { value, until } of bookings.versions('a')) {
    versions.push([value, until === null]);
  }

  same(versions, [[{ n: 1 }, true], [{ n: 1 }, false]]);
}

/** Two of three nodes are dead: what others have written can be read, and a write says that it did not happen, or may have. */
/** @param {Client} client @param {string} nodes @param {string} id */
export async function survive(client, nodes, id) {
  const [patient, brief] = [PATIENCE, { timeout: 3_000 }].map(options => new client.ReplicaStore(nodes, options).collection('counters'));
  same(typeof (await patient.get(id, { consistency: 'local' }))?.value.count, 'number');
  const error = await refused(brief.patch(id, {}));
  same([error.name, ['notApplied', 'unknown'].includes(error.outcome), typeof error.idempotencyKey], ['ReplicaStoreError', true, 'string'], error.message);
  return error.message;
}
