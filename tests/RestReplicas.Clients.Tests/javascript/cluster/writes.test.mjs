// Actors, increments and changes by filter on real nodes.
import { refused, same, toArray } from '../support/checks.mjs';
import { connect, listedIds, newCollection, tenBookings } from '../support/cluster.mjs';
import { test } from '../support/test.mjs';

test("updatedBy is the actor of the write, or else the store's actor", async () => {
  const store = connect({ actor: 'ann' });
  const notes = newCollection(store);
  await notes.put('a', {});
  await notes.patch('a', { n: 1 }, { actor: 'Jörg/ 100%' });
  same((await notes.get('a'))?.updatedBy, '/Jörg/ 100%');
  await store.batch().put(notes, 'b', {}).execute();
  same((await toArray(notes.list())).map(({ updatedBy }) => updatedBy), ['/Jörg/ 100%', '/ann']);
});

test('Concurrent increments each return a different running number, and add decimals exactly', async () => {
  const store = connect();
  const counters = newCollection(store);
  await counters.put('a', { sums: {} });
  const numbers = Array.from({ length: 20 }, (_, i) => i + 1);
  const results = await Promise.all(numbers.map(() => counters.increment('a', { n: 1, 'sums.price': 0.1 })));
  same(results.map(({ value }) => value.n).sort((one, other) => one - other), numbers);
  await store.batch().increment(counters, 'a', { n: -20 }).execute();
  same((await counters.get('a'))?.value, { sums: { price: 2 }, n: 0 });
});

test('patchWhere and deleteWhere change the documents that match, and a misspelled filter is refused', async () => {
  const bookings = await tenBookings();
  const patch = [{ op: 'test', path: '/n', value: 1 }, { op: 'add', path: '/paid', value: true }];
  const { patched, unfit } = await bookings.patchWhere({ room: 1 }, patch, { allowIncomplete: true });
  const { deleted } = await bookings.deleteWhere(new URLSearchParams('room=1&paid[exists]=false'));
  same([patched, unfit, deleted, await listedIds(bookings, { room: 1 })], [1, 4, 4, 'b1']);
  same((await refused(bookings.deleteWhere({ 'rooom[ne]': 1 }))).statusCode, 400);
  await bookings.putIndex('room', 'room');
  same((await bookings.deleteWhere({}, { all: true })).deleted, 6);
  same((await bookings.getIndexes()).map(({ name }) => name), ['room']);
});

test('With the option all, patchWhere and deleteWhere accept any filter, or none', async () => {
  const bookings = await tenBookings();
  const all = { all: true };
  same((await bookings.patchWhere({}, { a: 1 }, all)).patched, 10);
  same((await bookings.patchWhere({ room: 1 }, { b: 1 }, all)).patched, 5);
  same((await bookings.patchWhere({ 'rooom[ne]': 1 }, { c: 1 }, all)).patched, 10);
  same((await bookings.deleteWhere({ room: 1 }, all)).deleted, 5);
  same((await bookings.deleteWhere({ 'rooom[exists]': false }, all)).deleted, 5);
});

test('A 404 for a wrong base path is an error, and not a missing document', async () => {
  const books = newCollection(connect({}, '/v1'));
  const calls = [books.get('a'), books.delete('a'), books.getSchema(), books.deleteSchema(), books.deleteIndex('a')];
  for (const { statusCode, message } of await Promise.all(calls.map(refused))) {
    same([statusCode, message.includes('no such route')], [404, true], message);
  }
});

test('A refused batch names the collection and the id of its operation', async () => {
  const store = connect();
  const [rooms, guests] = [newCollection(store), newCollection(store)];
  for (const id of [17, 'not valid']) {
    const error = await refused(store.batch().put(rooms, 'a', {}).delete(guests, id).execute());
    same([error.operation, error.collection, error.id], [1, guests.name, String(id)]);
  }
});
