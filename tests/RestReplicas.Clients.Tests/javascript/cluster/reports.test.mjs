// Numbered pages, top groups and reads by many ids, on real nodes.
import { refused, same } from '../support/checks.mjs';
import { connect, idsOf, newCollection, tenBookings } from '../support/cluster.mjs';
import { test } from '../support/test.mjs';

test('A numbered page has its total, and lacks the omitted fields', async () => {
  const bookings = await tenBookings();
  const options = { offset: 2, count: true, omit: ['price', 'room'] };
  const pages = [
    await bookings.where({ room: 1 }).page({ sort: '-n', limit: 2, ...options }),
    await bookings.page({ room: 1, sort: '-n', limit: 2 }, options),
  ];
  for (const { items, count } of pages) {
    same([items.map(item => item.value), count], [[{ n: 5 }, { n: 3 }], 5]);
  }

  const beyond = await bookings.page({}, { offset: 20_000, count: true });
  same(beyond, { items: [], next: null, count: 10, countIsExact: true });
});

test('A watch omits fields as a page does', async () => {
  const bookings = await tenBookings();
  const watch = bookings.where({ n: 5 }).watch({ omit: ['price', 'room'] });
  const first = await watch.next();
  await watch.return();
  same(first.value?.items.map(item => item.value), [{ n: 5 }]);
});

test('Offsets and lists of ids may be larger than a node takes', async () => {
  const store = connect();
  const numbers = newCollection(store);
  const all = Array.from({ length: 11_010 }, (_, n) => n);
  for (let first = 0; first < all.length; first += 1_000) {
    await all.slice(first, first + 1_000).reduce((batch, n) => batch.put(numbers, n, { n }), store.batch()).execute();
  }

  const { items, count } = await numbers.where({})
    .page({ sort: 'n', offset: 11_005, limit: 2, count: true, omit: 'm' });
  same([items.map(item => item.value), count], [[{ n: 11_005 }, { n: 11_006 }], 11_010]);
  same(idsOf(await numbers.getMany(all.slice(0, 1_500))), all.slice(0, 1_500).join(' '));
});

test('Groups are sorted and limited by the cluster, and times are grouped by ISO weeks', async () => {
  const orders = newCollection();
  await orders.put('a', { at: '2026-12-27', total: 5 });
  await orders.put('b', { at: '2026-12-28', total: 3 });
  await orders.put('c', { at: '2027-01-03', total: 4 });
  const top = await orders.where({}).summarize({ group: 'at[week]', sort: '-count', limit: 1 });
  same(top.items.map(({ by, count }) => [by.at, count]), [['2026-W53', 2]]);

  const { items } = await orders.summarize({}, { group: 'at[week]', avg: 'total', sort: 'avg.total' });
  same(items.map(({ by, avg }) => [by.at, avg.total]), [['2026-W53', 3.5], ['2026-W52', 5]]);
  same((await orders.summarize({}, { group: 'at[week]', sort: '-by.at' })).items[0].count, 2);
});

test('getMany keeps the order of the ids, and leaves out impossible ones, which get refuses', async () => {
  const bookings = await tenBookings();
  same(idsOf(await bookings.getMany(['b7', 'gone', 'b2', 'b7', '', 'a b', '_find'])), 'b7 b2');
  same(await bookings.getMany(new Set()), []);
  same((await refused(bookings.getMany(Object([undefined])))).name, 'TypeError');
  same((await refused(bookings.get('a b'))).problem, 'invalid-request');
  same((await refused(bookings.get(''))).name, 'TypeError');
});
