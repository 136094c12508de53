// Updates with operators, on real nodes.
import { refused, same } from '../support/checks.mjs';
import { connect, newCollection, tenBookings } from '../support/cluster.mjs';
import { client } from '../support/environment.mjs';
import { test } from '../support/test.mjs';

const { addToSet, gt, inc, lt, or, pull, pullWhere, push, setOnInsert, some } = client;

test('modify stores null and follows a path, and patch removes the field', async () => {
  const users = newCollection();
  await users.put('a', { bio: 'Hi', name: 'Ann' });
  const { value } = await users.modify('a', { bio: null, 'votes.ann': 2, name: undefined });
  same(value, { bio: null, name: 'Ann', votes: { ann: 2 } });

  await users.patch('a', { bio: null, votes: { 'bo@example.org': 1 } });
  same((await users.get('a'))?.value, { name: 'Ann', votes: { ann: 2, 'bo@example.org': 1 } });
});

test("A stranger's object is a value in every place of an update", async () => {
  const notes = newCollection();
  for (const stranger of [{ $inc: 1 }, { $ne: 0 }, { $each: [], $slice: 0 }, {}, { operator: 'inc', operands: [1] }]) {
    await notes.put('a', { set: 1, pushed: [1], added: [1], pulled: [1, { n: 1 }, stranger] });
    const update = { set: stranger, pushed: push(stranger), added: addToSet(stranger), pulled: pull(stranger) };
    const { value } = await notes.modify('a', update);
    same(value, { set: stranger, pushed: [1, stranger], added: [1, stranger], pulled: [1, { n: 1 }] });
  }
});

test('An update that cannot be sent as it was meant is a TypeError', async () => {
  const notes = newCollection();

  /** @type {any[]} */
  const updates = [
    { $inc: { n: 1 } }, { a: { n: inc(1) } }, { ...inc(1) }, inc(1), { n: inc(NaN) }, { n: NaN }, { n: gt(1) },
    { a: push(undefined) }, { a: pull(gt(1)) }, { a: pullWhere({ n: undefined }) }, { a: pullWhere(or(lt(1), gt(5))) },
    [], null, () => {},
  ];
  for (const [index, update] of updates.entries()) {
    same((await refused(notes.modify('a', update))).name, 'TypeError', `Update ${index}`);
  }

  same((await refused(notes.patch('a', { n: inc(1) }))).name, 'TypeError');
});

test('modify needs its document and its version, and is applied once for a key', async () => {
  const notes = newCollection();
  same((await refused(notes.modify('a', { n: 1 }))).statusCode, 404);

  const { version } = await notes.put('a', { n: 0 });
  const options = { ifVersion: version, idempotencyKey: crypto.randomUUID(), expires: '1h', actor: 'ann' };
  const first = await notes.modify('a', { n: inc(1) }, options);
  same([first.value, typeof first.expiresAt, first.updatedBy?.endsWith('ann')], [{ n: 1 }, 'string', true]);
  same(await notes.modify('a', { n: inc(1) }, options), first);

  const error = await refused(notes.modify('a', { n: 5 }, { ifVersion: version, upsert: true }));
  same([error.statusCode, error.currentVersion], [412, first.version]);
});

test('Counters create themselves by an id or a unique value, also in a batch', async () => {
  const store = connect();
  const tags = newCollection(store);
  await tags.putIndex('name', { path: 'name', unique: true });
  for (const round of [1, 2]) {
    const update = { uses: inc(1), since: setOnInsert(round) };
    same((await tags.modify('a', update, { upsert: true })).value.uses, round);
    same((await tags.where({ name: 'tea' }).modifyFirst(update, { upsert: true })).value.uses, round);
    const batch = store.typedBatch().modify(tags, 'b', update, { upsert: true });
    await batch.upsert(tags, { name: 'cup' }, update).execute();
  }

  same((await tags.where({}).all()).map(({ value }) => [value.uses, value.since]), Array(4).fill([2, 1]));
});

test('modifyFirst gives each job to one worker, and null when none is left', async () => {
  const waiting = (await tenBookings()).where({ room: 1 });
  const claim = async () => (await waiting.modifyFirst({ room: 2 }, { sort: '-n' }))?.id ?? 'none';
  same(await claim(), 'b9');
  same((await Promise.all(Array.from({ length: 5 }, claim))).sort(), ['b1', 'b3', 'b5', 'b7', 'none']);
});

test("A query's modify changes the matched element, and needs a filter", async () => {
  const carts = newCollection();
  await carts.put('a', { lines: [{ sku: 'cup', n: 1 }, { sku: 'tea', n: 1 }] });
  same((await carts.where({ lines: some({ sku: 'tea' }) }).modify({ 'lines.$.n': inc(1) })).patched, 1);
  const { value } = await carts.modify('a', { 'lines.$[].n': inc(10) });
  same(value.lines, [{ sku: 'cup', n: 11 }, { sku: 'tea', n: 12 }]);
  same((await refused(carts.where({}).modify({ n: 1 }))).name, 'TypeError');
});

test('A filter is the condition of a whole batch', async () => {
  const store = connect();
  const shop = newCollection(store);
  await shop.put('tea', { stock: 3 });
  const orders = await Promise.all(['a', 'b', 'c', 'd'].map(id => store.typedBatch()
    .add(shop, id, {})
    .modify(shop, 'tea', { stock: inc(-1) }, { where: { stock: gt(0) } })
    .execute()
    .then(() => 'sold', (/** @type {any} */ error) => `${error.statusCode} ${error.id}`)));
  same(orders.sort(), ['412 tea', 'sold', 'sold', 'sold']);
  same([(await shop.get('tea'))?.value, await shop.where({}).count()], [{ stock: 0 }, 4]);

  const both = async () => store.typedBatch().modify(shop, 'jam', { n: 1 }, { where: { n: gt(0) }, upsert: true });
  same(await both().catch(error => error.name), 'TypeError');
});
