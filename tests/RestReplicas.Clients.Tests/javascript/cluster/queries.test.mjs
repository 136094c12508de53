// The calls of a query on real nodes.
import { refused, same, toArray } from '../support/checks.mjs';
import { connect, idsOf, newCollection, tenBookings } from '../support/cluster.mjs';
import { client } from '../support/environment.mjs';
import { test } from '../support/test.mjs';

const { and, gt, gte, isNull, isProblem, like, lt, ne, noneOf, not, oneOf, or } = client;

test('A query returns pages, lists, all documents, the first one and their number', async () => {
  const query = (await tenBookings()).where({ room: 1 }).where({ n: gt(1) });
  const first = await query.page({ sort: '-n', limit: 3, fields: ['n'], count: true });
  const second = await query.page({ sort: '-n', limit: 3, cursor: first.next });
  same([idsOf(first.items), first.count, first.items[0].value], ['b9 b7 b5', 4, { n: 9 }]);
  same([idsOf(second.items), second.next], ['b3', null]);
  same([idsOf(await toArray(query.list({ pageSize: 1 }))), idsOf(await query.all())], ['b3 b5 b7 b9', 'b3 b5 b7 b9']);
  same([(await query.first({ sort: '-n' }))?.id, await query.count()], ['b9', 4]);

  const nothing = query.where({ '.id': oneOf([]), '.valid': true, '.updatedAt': lt(new Date()) });
  same([await nothing.first(), await nothing.count(), await nothing.all()], [null, 0, []]);
});

test('summarize has the averages of the node, in both forms of a query', async () => {
  const store = connect();
  const prices = newCollection(store);
  const batch = store.batch();
  ['0.1', '0.2', '0.3'].forEach((price, n) => batch.put(prices, `a${n}`, `{"kind":"a","price":${price}}`));
  ['84.03361344537815126050420168', '100', '-7e-3'].forEach((price, n) => (
    batch.put(prices, `b${n}`, `{"kind":"b","price":${price}}`)));
  await batch.execute();

  const averagesOf = (/** @type {{ items: { avg: object }[] }} */ { items }) => items.map(({ avg }) => avg);
  const expected = averagesOf(await store.read(`${prices.path}/_summary?group=kind&.avg=price`));
  same(expected[0], { price: 0.2 });
  same(averagesOf(await prices.summarize({}, { group: 'kind', avg: 'price' })), expected);
  same(averagesOf(await prices.where({}).summarize({ group: 'kind', avg: 'price' })), expected);
});

test('The groups of summarize have the names that their types declare', async () => {
  /** @type {import('restreplicas').TypedCollection<{ 'check-in': Date, nights: string[], price: number }>} */
  const stays = connect().typedCollection(newCollection().name);
  await stays.add({ 'check-in': new Date('2027-07-31T23:00Z'), nights: ['2027-07-31', '2027-08-01'], price: 0.1 });
  const { items } = await stays.where({}).summarize(
    { group: ['check-in[day]', 'nights[][month]'], zone: 'Europe/Berlin', sum: 'price' });
  same(
    items.map(({ by, sum }) => [by['check\\-in'], by['nights[]'], sum.price]),
    [['2027-08-01', '2027-07', 0.1], ['2027-08-01', '2027-08', 0.1]]);
});

test('A query patches and deletes its documents, reads the past, and restores a part of it', async () => {
  const bookings = await tenBookings();
  const patched = await bookings.where({ n: or(0, gte(8)) }).patch({ paid: true }, { expires: '1h' });
  const paid = await bookings.where({ paid: true }).all();
  same([patched.patched, idsOf(paid), typeof paid[0].expiresAt], [3, 'b0 b8 b9', 'string']);

  const { deleted, at = '', until } = await bookings.where({ paid: isNull() }).delete();
  same([deleted, await bookings.where({}).count(), await bookings.where({}).count({ '.at': at })], [7, 3, 10]);

  const low = bookings.where({ n: lt(3) });
  same(idsOf((await low.restore(at, { until, preview: true })).items), 'b1 b2');
  same([(await low.restore(at, { until })).restored, idsOf(await low.all())], [2, 'b0 b1 b2']);
});

test('An empty search selects all documents in a read, and needs a confirmation in a change', async () => {
  const bookings = await tenBookings();
  const filters = [
    { n: like('') }, { n: and() }, { n: noneOf([]) }, { n: noneOf([[1, 3]]) }, and(), not(or()), { nn: ne(1) },
    not({ n: [1, 3] }),
    { nn: not(1) },
  ];
  for (const [number, filter] of filters.entries()) {
    const query = bookings.where({ room: 1 }).where(filter);
    const { message } = await refused(query.delete());
    same([await query.count(), /all"?: true/.test(message)], [5, true], `Filter ${number}: ${message}`);
  }

  same((await bookings.page({ room: 1, 'n[like]': [] })).items.length, 5);
  same((await bookings.where({ room: 1, n: like('') }).delete({ all: true })).deleted, 5);
  same((await bookings.where({}).delete({ all: true })).deleted, 5);
});

test('A unique index takes a filter with operators, which getIndexes returns for jsonFilter', async () => {
  const users = newCollection();
  await users.putIndex('email', { path: 'email', unique: true, filter: { deletedAt: isNull(), role: ne('bot') } });
  const [{ filter = {} }] = await users.getIndexes();
  await users.putIndex('email', { path: 'email', unique: true, filter: client.jsonFilter(filter) });

  await users.put('a', { email: 'ann', deletedAt: new Date() });
  await users.put('b', { email: 'ann', deletedAt: null });
  const error = await refused(users.put('c', { email: 'ann' }));
  same([isProblem(error, 'not-unique'), isProblem(error, 'not-found'), error.holder], [true, false, 'b']);
  same(isProblem({ problem: 'not-unique' }, 'not-unique'), false);
});

test("watch follows another store's writes, and the emptying of the collection", async () => {
  const written = await tenBookings();
  const pages = connect().collection(written.name).where({ room: 1 }).watch({ sort: '-n', limit: 2, count: true });

  /** @param {string} expected */
  async function reaches(expected) {
    let shown;
    while (shown !== expected) {
      const { value } = await pages.next();
      shown = value && `${idsOf(value.items)} of ${value.count}`;
    }
  }

  await reaches('b9 b7 of 5');
  await written.patch('b8', { room: 1 });
  await reaches('b9 b8 of 6');
  await written.delete('b1');
  await reaches('b9 b8 of 5');
  await written.deleteWhere({}, { all: true });
  await reaches(' of 0');
  await pages.return();
});
