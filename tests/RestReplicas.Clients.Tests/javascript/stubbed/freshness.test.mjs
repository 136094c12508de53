// The store's consistency, and failures of update that an outdated read would cause.
import { refused, same, sleep, toArray } from '../support/checks.mjs';
import { DOCUMENT_HEADERS, json, written } from '../support/responses.mjs';
import { agree, inTurn, stubbed } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';

/** @import { Sent } from '../support/stubs.mjs' */

const consistenciesOf = (/** @type {Sent[]} */ sent) => sent.map(({ url }) => url.searchParams.get('consistency'));
const missing = () => json(404, { type: 'not-found' });
const withStock = (/** @type {number} */ stock) => json(200, { stock }, { ...DOCUMENT_HEADERS, ETag: `"1.${stock}"` });

/** @param {{ stock: number }} book */
function sell(book) {
  if (book.stock === 0) {
    throw new Error('Sold out');
  }

  book.stock--;
}

test('Reads are linearizable by default', async () => {
  const { store, books, sent } = stubbed(agree, { consistency: undefined });
  const query = books.where({});
  await Promise.all([
    books.get('a'), books.getMany(['a']), books.page(), toArray(books.list()), books.summarize(), books.getSchema(),
    query.page({ offset: 1 }), query.all(), query.first(), query.count(), query.summarize(), toArray(query.list()),
    store.read('/v1/books'), store.fetch('/v1/books/a'),
  ]);
  same(consistenciesOf(sent), Array(14).fill('linearizable'));
});

test('store.read adds no consistency to a path that has its own freshness, or reads no documents', async () => {
  const { store, sent } = stubbed(agree, { consistency: undefined });
  for (const path of ['/v1/books?maxStaleness=5', '/v1/books?.at=1.1', '/v1/books/_changes', '/cluster']) {
    await store.read(path);
  }

  same(consistenciesOf(sent), [null, null, null, null]);
});

test("A call's own freshness replaces the store's, and writes do not use it", async () => {
  const { books, sent } = stubbed(agree, { consistency: 'local' });
  await books.get('a', { consistency: 'linearizable' });
  await books.get('a', { consistency: 'session' });
  await books.get('a', { maxStaleness: 5 });
  await books.where({}).all({ '.at': '2026' });
  await books.update('a', () => {});
  same(consistenciesOf(sent), ['linearizable', null, null, null, null, null]);
});

test('update succeeds if only an outdated node lacks the document, or makes the function throw', async () => {
  for (const outdated of [missing(), withStock(0)]) {
    const { books, sent } = stubbed(inTurn(outdated, withStock(5), written()));
    same((await books.update('a', sell)).value, { stock: 4 });
    same([consistenciesOf(sent), sent[2].headers['if-match']], [[null, 'linearizable', null], '"1.5"']);
  }
});

test('update reports a failure with the newest version, without calling the function again', async () => {
  same((await refused(stubbed(missing).books.update('a', sell))).statusCode, 404);

  let calls = 0;
  const error = await refused(stubbed(() => withStock(0)).books.update('a', book => {
    calls++;
    sell(book);
  }));
  same([error.message, calls], ['Sold out', 1]);
});

test("If no time is left to look for a newer version, the function's error is the cause of a timeout", async () => {
  const { books } = stubbed(() => withStock(0));
  const error = await refused(books.update('a', book => sleep(20).then(() => sell(book)), { timeout: 10 }));
  same([error.outcome, error.cause.message], ['notApplied', 'Sold out']);
});
