// Lists, aggregation and change feeds on real nodes.
import { same, toArray } from '../support/checks.mjs';
import { connect, idsOf, listedIds, newCollection, tenBookings } from '../support/cluster.mjs';
import { test } from '../support/test.mjs';

test('page returns sorted documents, their count, and a cursor for the rest', async () => {
  const bookings = await tenBookings();
  const query = { room: 1, sort: '-n', limit: 3 };
  const first = await bookings.page(query, { count: true, cursor: null });
  const second = await bookings.page(query, { cursor: first.next });
  same([idsOf(first.items), first.count, first.countIsExact], ['b9 b7 b5', 5, true]);
  same([idsOf(second.items), second.next, second.items[0].value.n], ['b3 b1', null, 3]);
});

test('page and list pass the hint about a misspelled field to onHint', async () => {
  /** @type {string[]} */
  const hints = [];
  const bookings = await tenBookings(connect({ onHint: hints.push.bind(hints) }));
  await bookings.page({ room: 1 });
  const { hint } = await bookings.page({ rooom: 1 });
  await toArray(bookings.list({ rooom: 1 }));
  same([hint?.includes('room'), hints], [true, [hint, hint]]);
});

test('get passes the hint about a version in .at to onHint', async () => {
  /** @type {string[]} */
  const hints = [];
  const store = connect({ onHint: hints.push.bind(hints) });
  const bookings = await tenBookings(store);
  await store.batch().put(bookings, 'new', {}).execute();
  const version = (await bookings.get('new'))?.version;
  same(await bookings.get('new', { '.at': version }), null);
  same(hints.map(hint => hint.includes('_versions')), [true]);
});

test('A filter finds exactly its string, also with commas, quotation marks and reserved characters', async () => {
  const people = newCollection();
  const names = ['Falk', 'Ida', 'Falk, Ida', '"Falk', ' Falk', '', 'null', 'a&b=c+d%20#', 'a\\"b'];
  await Promise.all(names.map((text, i) => people.put(`p${i}`, { name: text })));
  await people.put('none', { name: null });
  for (const [i, text] of names.entries()) {
    same(await listedIds(people, { name: text }), `p${i}`, text);
    same(await listedIds(people, { 'name[in]': ['nobody', text] }), `p${i}`, text);
  }
});

test('A filter with [like] and several words finds the documents that have all of them', async () => {
  const stays = newCollection();
  await stays.put('a', { guest: 'Ida Falk' });
  await stays.put('b', { guest: 'Ida Roth' });
  same((await stays.page({ 'guest[like]': ['falk', 'ida'] })).items.map(({ id }) => id), ['a']);
});

test('A long list returns each document once while other documents are added and deleted', async () => {
  const store = connect();
  const documents = newCollection(store);
  const ids = Array.from({ length: 1_000 }, (_, i) => String(i).padStart(4, '0'));
  for (let i = 0; i < ids.length; i += 500) {
    const batch = store.batch();
    ids.slice(i, i + 500).forEach(id => batch.put(documents, id, { n: Number(id) % 7 }));
    await batch.execute();
  }

  const seen = [];
  for await (const { id, value } of documents.list({ sort: 'n' }, { pageSize: 50 })) {
    if (ids.includes(id)) {
      seen.push(id);
    }

    if (seen.length % 100 === 1) {
      await documents.put(`new-${seen.length}`, { n: value.n });
      await documents.delete(`new-${seen.length - 100}`);
    }
  }

  same(seen.sort(), ids);
});

test('summarize returns counts, exact totals, maximums and averages for each group', async () => {
  const bookings = await tenBookings();
  const { items } = await bookings.summarize({ 'n[lt]': 6 }, { group: 'room', sum: 'price', max: 'n', avg: 'n' });
  same(items.map(({ by, count, sum, max, avg }) => [by.room, count, sum, max.n, avg]), [
    [0, 3, { price: 0.3 }, 4, { n: 2 }],
    [1, 3, { price: 0.3 }, 5, { n: 3 }],
  ]);
});

test('summarize groups times by year in the given time zone', async () => {
  const stays = newCollection();
  await stays.put('a', { at: new Date('2026-12-31T23:30:00Z') });
  await stays.put('b', { at: new Date('2026-12-31T12:00:00Z') });
  const { items } = await stays.summarize({}, { group: 'at[year]', zone: 'Europe/Berlin' });
  same(items.map(({ by, count }) => [by.at, count]), [['2026', 1], ['2027', 1]]);
});

test('summarize takes every time zone that this JavaScript engine names', async () => {
  const sales = newCollection();
  const at = new Date('2025-07-01T22:45Z');
  await sales.put('a', { at });
  for (const zone of Intl.supportedValuesOf('timeZone')) {
    const { items } = await sales.summarize({}, { group: 'at[day]', zone });
    same([zone, items[0].by.at], [zone, at.toLocaleDateString('sv', { timeZone: zone })]);
  }
});

test('Eight change feeds get their changes, and in a browser at most two of them hold a connection', async () => {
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
  const collections = Array.from({ length: 8 }, () => newCollection(store));
  const feeds = collections.map(collection => collection.changes({ since }));
  const firsts = Promise.all(feeds.map(feed => feed.next()));
  await Promise.all(collections.map((collection, n) => collection.put('a', { n })));
  same((await firsts).map(({ value }) => value?.value.n), [0, 1, 2, 3, 4, 5, 6, 7]);
  await Promise.all(feeds.map(feed => feed.return()));
  same(mostWaiting, 'document' in globalThis ? 2 : 8);
});
