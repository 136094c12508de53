// Reads of earlier states, and restores, on real nodes.
import { refused, same, toArray } from '../support/checks.mjs';
import { connect, createRestorePoint, newCollection } from '../support/cluster.mjs';
import { test } from '../support/test.mjs';

test('restore previews and undoes a patchWhere, and keeps later changes', async () => {
  const store = connect();
  const rooms = newCollection(store);
  await store.batch().put(rooms, 'a', { price: 90 }).put(rooms, 'b', { price: 70 }).execute();
  const { at = '', until } = await rooms.patchWhere({ 'price[gt]': 0 }, { price: 0 });
  await rooms.patch('b', { price: 75 });
  const { items } = await rooms.restore(at, {}, { until, preview: true });
  same([items.map(({ id, value }) => [id, value.price]), (await rooms.get('a'))?.value.price], [[['a', 90]], 0]);
  same((await rooms.restore(at, {}, { until, all: true, allowIncomplete: true })).restored, 1);
  same((await toArray(rooms.list())).map(({ value }) => value.price), [90, 75]);
});

test('restore undoes a call by its result, whose name does not change comparisons', async () => {
  const store = connect();
  const rooms = newCollection(store);
  await store.batch().put(rooms, 'a', { price: 90 }).put(rooms, 'b', { price: 70 }).execute();
  const mistake = await rooms.patchWhere({ 'price[nin]': [70, 80] }, { price: 0 });
  same(Object.keys(mistake), ['patched', 'unfit', 'at', 'until']);
  same((await rooms.restore(mistake, {}, { preview: true })).items.map(({ id }) => id), ['a']);
  const undo = await rooms.restore(mistake);
  same([undo, (await rooms.get('a'))?.value.price], [{ restored: 1, skipped: 0 }, 90]);
  await rooms.restore(undo.request ?? '');
  same((await rooms.get('a'))?.value.price, 0);
});

test('A deleted document is read at an earlier time, is restored once, and then has two versions', async () => {
  const store = connect();
  const bookings = newCollection(store);
  await store.batch().put(bookings, 'a', { n: 1 }).put(bookings, 'b', { n: 2 }).execute();
  const before = await createRestorePoint(store);
  await store.batch().delete(bookings, 'a').delete(bookings, 'b').execute();
  same([await bookings.get('a'), (await bookings.get('a', { '.at': before }))?.value], [null, { n: 1 }]);
  const results = [await bookings.restore(before, { n: 1 }), await bookings.restore(before, 'n=1')];
  same(results.map(({ restored, skipped }) => [restored, skipped]), [[1, 0], [0, 0]]);
  const versions = await toArray(bookings.versions('a'));
  same(versions.map(({ value, until }) => [value, until === null]), [[{ n: 1 }, true], [{ n: 1 }, false]]);
});

test('Each of many concurrent deletions can be undone by itself', async () => {
  const store = connect();
  const bookings = store.typedCollection(newCollection(store).name);
  const ids = Array.from({ length: 30 }, (_, n) => `${n}`);
  await ids.reduce((batch, id) => batch.put(bookings, id, { id }), store.typedBatch()).execute();
  const deletions = await Promise.all(ids.map(id => bookings.delete(id, { undoable: true })));
  for (const [index, { deleted, at = '', until }] of deletions.entries()) {
    same([deleted, (await bookings.restore(at, {}, { until })).restored], [true, 1]);
    same((await bookings.get(ids[index]))?.value, { id: ids[index] });
  }
});

test('An undoable deletion reports a missing document and a failed condition as a plain one does', async () => {
  const store = connect();
  const bookings = store.typedCollection(newCollection(store).name);
  const old = await bookings.put('a', {});
  const { version } = await bookings.put('a', { n: 1 });
  const error = await refused(bookings.delete('a', { undoable: true, ifVersion: old.version }));
  same([error.statusCode, error.problem, error.currentVersion], [412, 'precondition-failed', version]);
  same((await bookings.delete('a', { undoable: true, ifVersion: version })).deleted, true);
  same(await bookings.delete('a', { undoable: true }), { deleted: false });
  same((await refused(bookings.delete('a', { undoable: true, ifVersion: '*' }))).currentVersion, null);
});

test('An undoable batch is undone in each of its collections', async () => {
  const store = connect();
  const [rooms, guests] = [newCollection(store), newCollection(store)];
  await store.batch().put(rooms, 'a', { price: 90 }).put(guests, 'ida', {}).execute();
  const batch = store.typedBatch().patch(rooms, 'a', { price: 0 }).delete(guests, 'ida');
  const { position, at = '', until } = await batch.execute({ undoable: true });
  same((await rooms.get('a'))?.version, position);
  await Promise.all([rooms, guests].map(collection => collection.restore(at, {}, { until })));
  same([(await rooms.get('a'))?.value, (await guests.get('ida'))?.value], [{ price: 90 }, {}]);
});
