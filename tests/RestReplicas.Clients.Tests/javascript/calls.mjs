// The calls for lists, sums, changes by filter, indexes, feeds and leases, on real nodes.
import { refused, same } from './checks.mjs';
import { runAll, toArray, until } from './stubs.mjs';

/** @import { Query, ReplicaCollection, ReplicaStore } from 'restreplicas' */
/** @import { Client } from './stubs.mjs' */
/** @typedef {(options?: object, path?: string) => ReplicaStore} Connect */

/** Longer than any test takes, so that no lease expires by chance. */
const LONG_TTL = 600_000;

/**
 * Stores ten bookings, b0 to b9, and returns their collection.
 * @param {ReplicaStore} store
 * @param {string} name
 */
async function tenBookings(store, name) {
  const bookings = store.collection(name);
  const batch = store.batch();
  for (let n = 0; n < 10; n++) {
    batch.put(bookings, `b${n}`, { n, room: n % 2, price: 0.1 });
  }

  await batch.execute();
  return bookings;
}

/** @param {{ id: string }[]} items */
const idsOf = items => items.map(({ id }) => id).join(' ');

/**
 * @param {ReplicaCollection<any>} collection
 * @param {Query} [query]
 */
async function listedIds(collection, query) {
  return idsOf(await toArray(collection.list(query)));
}

/** @type {Record<string, (connect: Connect, name: string) => Promise<void>>} */
const RULES = {
  async 'Pages have a cursor, a count and hints'(connect, name) {
    /** @type {string[]} */
    const hints = [];
    const bookings = await tenBookings(connect({ onHint: hints.push.bind(hints) }), `${name}-pages`);
    const query = { room: 1, sort: '-n', limit: 3 };
    const first = await bookings.page(query, { count: true, cursor: null });
    const second = await bookings.page(query, { cursor: first.next });
    same([idsOf(first.items), first.count, first.countIsExact], ['b9 b7 b5', 5, true]);
    same([idsOf(second.items), second.next, second.items[0].value.n], ['b3 b1', null, 3]);

    const { hint } = await bookings.page({ rooom: 1 });
    await toArray(bookings.list({ rooom: 1 }));
    same([hint?.includes('room'), hints], [true, [hint, hint]]);
  },

  async 'A filter finds exactly the text that it is given'(connect, name) {
    const people = connect().collection(`${name}-texts`);
    const names = ['Falk', 'Ida', 'Falk, Ida', '"Falk"', '"Falk', ' Falk', '', 'a&b=c+d%20#', 'a\\"b'];
    await Promise.all(names.map((text, i) => people.put(`p${i}`, { name: text })));
    for (const [i, text] of names.entries()) {
      const quoted = JSON.stringify(text);
      for (const value of text === '"Falk"' ? [quoted] : [quoted, text]) {
        same(await listedIds(people, { name: value }), `p${i}`, value);
        same(await listedIds(people, { 'name[in]': ['nobody', value] }), `p${i}`, value);
      }
    }
  },

  async 'Sums are exact, and have averages'(connect, name) {
    const bookings = await tenBookings(connect(), `${name}-sums`);
    const { items } = await bookings.summarize({ 'n[lt]': 6 }, { group: 'room', sum: 'price', max: 'n', avg: 'n' });
    same(items.map(({ by, count, sum, max, avg }) => [by.room, count, sum, max.n, avg]), [
      [0, 3, { price: 0.3 }, 4, { n: 2 }],
      [1, 3, { price: 0.3 }, 5, { n: 3 }],
    ]);
  },

  async 'Documents are patched and deleted by filter'(connect, name) {
    const bookings = await tenBookings(connect(), `${name}-where`);
    const patch = [{ op: 'test', path: '/n', value: 1 }, { op: 'add', path: '/paid', value: true }];
    const { patched, unfit } = await bookings.patchWhere({ room: 1 }, patch);
    const { deleted } = await bookings.deleteWhere(new URLSearchParams('room=1&paid[exists]=false'));
    same([patched, unfit, deleted, await listedIds(bookings, { room: 1 })], [1, 4, 4, 'b1']);
    same((await refused(bookings.deleteWhere({ 'rooom[ne]': 1 }))).statusCode, 400);
    same((await bookings.deleteWhere({}, { all: true })).deleted, 6);
  },

  async 'The option all confirms any filter, or none'(connect, name) {
    const bookings = await tenBookings(connect(), `${name}-all`);
    const all = { all: true };
    same((await bookings.patchWhere({}, { a: 1 }, all)).patched, 10);
    same((await bookings.patchWhere({ room: 1 }, { b: 1 }, all)).patched, 5);
    same((await bookings.patchWhere({ 'rooom[ne]': 1 }, { c: 1 }, all)).patched, 10);
    same((await bookings.deleteWhere({ room: 1 }, all)).deleted, 5);
    same((await bookings.deleteWhere({ 'rooom[exists]': false }, all)).deleted, 5);
  },

  async 'An unknown route is an error, and no missing document'(connect, name) {
    const books = connect({}, '/v1').collection(name);
    const calls = [books.get('a'), books.delete('a'), books.getSchema(), books.deleteSchema(), books.deleteIndex('a')];
    for (const { statusCode, message } of await Promise.all(calls.map(refused))) {
      same([statusCode, message.includes('no such route')], [404, true], message);
    }
  },

  async 'Indexes are created, listed and deleted'(connect, name) {
    const bookings = connect().collection(`${name}-indexes`);
    await bookings.putIndex('room', ['room']);
    same((await bookings.getIndexes()).map(index => [index.name, index.paths]), [['room', ['room']]]);
    same([await bookings.deleteIndex('room'), await bookings.deleteIndex('room')], [true, false]);
    same((await bookings.putIndex('both', 'room,n')).hint?.includes('paths'), true);
  },

  async 'Many feeds get their changes, and leave connections for other calls'(connect, name) {
    let waiting = 0;
    let mostWaiting = 0;

    /**
     * @param {string} url
     * @param {RequestInit} init
     */
    async function counting(url, init) {
      const weight = /[?&]wait=[1-9]/.test(url) ? 1 : 0;
      waiting += weight;
      mostWaiting = Math.max(mostWaiting, waiting);
      try {
        return await fetch(url, init);
      } finally {
        waiting -= weight;
      }
    }

    const store = connect({ fetch: counting });
    const since = await store.getPosition();
    const collections = Array.from({ length: 8 }, (_, i) => store.collection(`${name}-feed${i}`));
    const feeds = collections.map(collection => collection.changes({ since }));
    const firsts = Promise.all(feeds.map(feed => feed.next()));
    await Promise.all(collections.map((collection, n) => collection.put('a', { n })));
    same((await firsts).map(({ value }) => value?.value.n), [0, 1, 2, 3, 4, 5, 6, 7]);
    await Promise.all(feeds.map(feed => feed.return()));
    same(mostWaiting, 'document' in globalThis ? 2 : 8);
  },

  async 'A lease has one holder, and fences off the former one'(connect, name) {
    const [store, other] = [connect(), connect()];
    const reports = store.collection(`${name}-reports`);
    const first = await store.lease(name, { ttl: LONG_TTL, holder: 'first' });
    await store.batch().fence(first).put(reports, 'a', {}).execute();
    const ownConflict = await refused(store.batch().fence(first).add(reports, 'a', {}).execute());
    same([ownConflict.statusCode, ownConflict.operation, ownConflict.lease], [412, 0, undefined]);

    const leaving = new AbortController();
    const aborted = refused(other.lease(name, { signal: leaving.signal }));
    const waiting = other.lease(name, { ttl: LONG_TTL });
    same((await refused(other.lease(name, { timeout: 1 }))).lease, name);
    leaving.abort();
    same([(await aborted).name, first.signal.aborted], ['AbortError', false]);

    await first.release();
    const second = await waiting;
    const fenced = await refused(store.batch().fence(first).put(reports, 'b', {}).execute());
    await first.release(); // the second time, it must not end the next holder's lease
    await other.batch().fence(second).put(reports, 'c', {}).execute();
    same([first.signal.aborted, fenced.statusCode, fenced.lease], [true, 412, name]);
    const overtaken = await refused(store.batch().fence(first).add(reports, 'c', {}).execute());
    same([overtaken.statusCode, overtaken.lease, overtaken.operation], [412, name, undefined]);
    same(await listedIds(other.collection(reports.name)), 'a c');

    await other.collection('leases').delete(`${name}.holder`); // as if it had expired
    await refused(other.batch().fence(second).put(reports, 'd', {}).execute());
    same(second.signal.reason.lease, name);
  },

  async 'Renewals do not fail a fence'(connect, name) {
    const store = connect();
    const leases = store.collection('leases');
    const id = `${name}-renewed`;

    // On a busy machine a short lease may really be lost. Then another one is tried.
    await until(async () => {
      const lease = await store.lease(id, { ttl: 2_000 });
      const versions = new Set();
      try {
        while (versions.size < 3) {
          await store.batch().fence(lease).put(`${name}-reports`, 'renewed', {}).execute();
          versions.add((await leases.get(`${id}.holder`))?.version);
        }

        return true;
      } catch (error) {
        same([Object(error).lease, await leases.get(`${id}.holder`, { consistency: 'linearizable' })], [id, null]);
        return false;
      } finally {
        await lease.release();
      }
    });
  },
};

/**
 * @param {Client} client
 * @param {string} nodes
 * @param {string} name for collections and leases
 */
export function all(client, nodes, name) {
  /** @type {Connect} */
  function connect(options, path = '') {
    return new client.ReplicaStore(nodes.split(',').map(node => node + path), { timeout: 300_000, ...options });
  }

  return runAll(RULES, connect, name);
}
