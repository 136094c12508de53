// The size of a list's pages, and reading ahead.
import { same, toArray } from '../support/checks.mjs';
import { item, json } from '../support/responses.mjs';
import { inTurn, neverAnswer, stubbed } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';

/** @type {(id: string, next: string | null) => Response} */
const page = (id, next) => json(200, { items: [item(id)], next });

/** @param {AsyncIterable<{ id: string }>} list */
const idsOf = async list => (await toArray(list)).map(({ id }) => id).join('');

test('list asks for large pages after the first, and for usual ones if the node refuses that', async () => {
  const refusal = json(400, { type: 'invalid-request', parameter: 'limit' });
  const { books, sent } = stubbed(inTurn(page('a', 'c1'), refusal, page('b', 'c2'), page('c', null)));
  same(await idsOf(books.list()), 'abc');
  same(sent.map(({ target }) => target), ['', '?cursor=c1&limit=1000', '?cursor=c1', '?cursor=c2']);
});

test('list reads ahead from its second page on, and cancels that when the program leaves it', async () => {
  const { books, sent } = stubbed(each => each.number < 3 ? page('a', `c${each.number}`) : neverAnswer(each));
  const list = books.list();
  await list.next();
  same(sent.length, 1);
  await list.next();
  same(sent.map(({ signal }) => signal.aborted), [false, false, false]);
  await list.return();
  same(sent.map(({ signal }) => signal.aborted), [false, false, true]);
});

test('list asks again for a page that has failed while it was read ahead', async () => {
  const { books, sent } = stubbed(inTurn(page('a', 'c1'), page('b', 'c2'), json(403, {}), page('c', null)));
  same(await idsOf(books.list()), 'abc');
  same(sent.length, 4);
});

test('list does not ask again for a page that it has awaited for the whole timeout', async () => {
  const { books, sent } = stubbed(each => each.number < 3 ? page('a', `c${each.number}`) : neverAnswer(each));
  const failure = await idsOf(books.list({}, { timeout: 2_000 })).catch(error => error);
  same([failure.name, sent.length], ['ReplicaStoreError', 3]);
});

test('list with a pageSize asks for each page only when it is needed', async () => {
  const { books, sent } = stubbed(({ number }) => page('a', `c${number}`));
  const list = books.list({}, { pageSize: 1 });
  await list.next();
  await list.next();
  same(sent.map(({ target }) => target), ['?limit=1', '?limit=1&cursor=c1']);
});
