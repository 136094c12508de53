// Calls that put their result together from several responses.
import { refused, same, toArray } from '../support/checks.mjs';
import { forbidden, item, json, raw } from '../support/responses.mjs';
import { inTurn, stubbed, stubbedCluster } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';

test('page follows cursors until it has as many documents as its limit', async () => {
  const { books, sent } = stubbed(inTurn(
    json(200, { items: [], next: 'c1', count: 9, hint: 'Nothing so far.' }),
    json(200, { items: [item('a')], next: 'c2' }),
    json(200, { items: [item('b'), item('c')], next: 'c3' })));
  const { items, ...rest } = await books.page({ n: 1, limit: 3 }, { count: true, cursor: 'c0' });
  same([items.map(({ id }) => id), rest], [['a', 'b', 'c'], { next: 'c3', count: 9 }]);
  same(sent.map(({ url }) => url.search), ['3&cursor=c0', '3&cursor=c1', '2&cursor=c2'].map(s => `?n=1&limit=${s}`));
});

/** @type {Record<string, [import('restreplicas').Query, string]>} */
const QUERIES = {
  'a query string': ['?a=1&a=b%26c', 'a=1&a=b&c'],
  'filters from an object':
    [{ 'a[gte]': new Date(0), sort: undefined, c: 'd&e' }, 'a[gte]=1970-01-01T00:00:00.000Z&c=d&e'],
};

for (const [kind, [query, expected]] of Object.entries(QUERIES)) {
  test(`list repeats ${kind} and its options with the cursor of the next page`, async () => {
    const { books, sent } = stubbedCluster(({ number }) => json(200, { items: [], next: number === 1 ? 'x=1' : null }));
    await toArray(books.list(query, { consistency: 'local' }));
    const targets = [`?${expected}&consistency=local`, `?${expected}&cursor=x=1&limit=1000&consistency=local`];
    same(sent.map(({ target }) => target), targets);
  });
}

test('summarize adds the totals of several pages exactly, and averages leave out skipped values', async () => {
  const { books, sent } = stubbed(inTurn(
    json(200, { items: [{ by: { k: 'b' }, count: 2, sum: { p: 0.1, q: 4 }, max: { p: 5 } }], next: 'c1' }),
    json(200, {
      items: [
        { by: { k: null }, count: 1, sum: { p: 0, q: 0 }, skipped: { q: 1 } },
        { by: { k: 'b' }, count: 3, sum: { p: 0.2, q: 6 }, max: { p: 3 }, skipped: { q: 1 } },
      ],
      next: null,
    })));
  same((await books.summarize({}, { group: 'k', sum: 'p', max: 'p', avg: ['q'], zone: 'UTC' })).items, [
    { by: { k: null }, count: 1, sum: { p: 0 }, min: {}, max: {}, avg: {}, skipped: { q: 1 } },
    { by: { k: 'b' }, count: 5, sum: { p: 0.3 }, min: {}, max: { p: 5 }, avg: { q: 2.5 }, skipped: { q: 1 } },
  ]);
  same(decodeURIComponent(sent[1].url.search), '?group=k&max=p&.zone=UTC&sum=p,q&cursor=c1');
});

test('summarize keeps all digits of the pages, and rounds sums and averages once', async () => {
  /** @type {(sums: string, next: string) => ReturnType<typeof raw>} */
  const page = (sums, next) => raw(200, `{"items":[{"by":{"k":"1\\" 2"},"count":3,"sum":{${sums}}}],"next":${next}}`);
  const { books } = stubbed(inTurn(
    page('"p":0.7,"q":-0.7,"r":100000000000000000000.5', '"c1"'),
    page('"p":0.5,"q":-0.5,"r":-100000000000000000000', 'null')));
  const [{ by, sum, avg }] = (await books.summarize({}, { group: 'k', sum: 'r', avg: ['p', 'q'] })).items;
  same([by, sum, avg], [{ k: '1" 2' }, { r: 0.5 }, { p: 0.2, q: -0.2 }]);
});

test('summarize returns a BigInt for a sum that a number would change', async () => {
  /** @type {(sum: string, next: string) => ReturnType<typeof raw>} */
  const page = (sum, next) => raw(200, `{"items":[{"by":{},"count":1,"sum":{"p":${sum}}}],"next":${next}}`);
  const { books } = stubbed(inTurn(page('1e399', '"c1"'), page('1', 'null')));
  same((await books.summarize({}, { sum: 'p' })).items[0].sum.p === Object(10n ** 399n + 1n).valueOf(), true);
});

/** The first of two steps of deleteWhere. */
const firstStep = () => json(200, { deleted: 200, next: 'c1' }, { 'Replica-At': '1.1', 'Replica-Until': '1.2' });

test('deleteWhere follows its cursor with one idempotency key, and adds up the steps', async () => {
  const last = json(200, { deleted: 5, next: null }, { 'Replica-At': '1.7', 'Replica-Until': '1.8' });
  const { books, sent } = stubbed(inTurn(firstStep(), last));
  same(await books.deleteWhere({ n: 1 }), { deleted: 205, at: '1.1', until: '1.8' });
  same(sent[1].url.search, '?n=1&cursor=c1');
  same(sent[1].headers['idempotency-key'], sent[0].headers['idempotency-key']);
});

test('If deleteWhere fails after its first step, the error says how many documents were deleted', async () => {
  const { books } = stubbed(inTurn(firstStep(), forbidden()));
  const error = await refused(books.deleteWhere({ n: 1 }, { idempotencyKey: 'mine' }));
  same([error.outcome, error.idempotencyKey, error.message.includes('200 documents')], ['unknown', 'mine', true]);
});

test('If deleteWhere cannot send its second step, the error is no TypeError', async () => {
  const { books, store } = stubbed(() => {
    store.apiKey = 'invisible\u200b';
    return firstStep();
  });
  const error = await refused(books.deleteWhere({ n: 1 }, { idempotencyKey: 'mine' }));
  same([error.name, error.outcome, error.idempotencyKey], ['ReplicaStoreError', 'unknown', 'mine']);
});

test('restore adds up the counts and conflicts of its steps', async () => {
  const conflict = (/** @type {string} */ id) => ({ id, index: 'night', holder: 'h' });
  const { books } = stubbed(inTurn(
    json(200, { restored: 1, skipped: 2, conflicts: 1, conflicting: [conflict('a')], incomplete: true, next: 'c1' }),
    json(200, { restored: 2, skipped: 1, conflicts: 1, conflicting: [conflict('b')], invalid: 0, next: null })));
  const conflicting = ['a', 'b'].map(conflict);
  const result = await books.restore('2026', {}, { allowIncomplete: true });
  same(result, { restored: 3, skipped: 3, incomplete: true, conflicts: 2, conflicting });
});

test('putIndex repeats its request while documents are checked, and reports a duplicate', async () => {
  const duplicate = json(409, { type: 'not-unique', detail: 'Twice.', index: 'email', holder: 'ann' });
  const { books, sent } = stubbed(inTurn(json(202, {}), json(202, {}), duplicate));
  const error = await refused(books.putIndex('email', { path: 'email', unique: true }));
  same([error.problem, error.index, error.holder], ['not-unique', 'email', 'ann']);
  same(new Set(sent.map(({ headers }) => headers['idempotency-key'])).size, 1);
});

test('putIndex has an unknown outcome if documents are still checked at its timeout', async () => {
  const { books } = stubbed(() => json(202, {}));
  same((await refused(books.putIndex('email', { path: 'email', unique: true }, { timeout: 50 }))).outcome, 'unknown');
});

test("A change feed since 'now' continues from the position that the node returns", async () => {
  const events = [{ position: '1.2', changes: [{ id: 'a' }, { id: 'b' }] }];
  const { books, sent } = stubbed(inTurn(json(200, { next: '1.1' }), json(200, { events, next: '1.2' })));
  const { value } = await books.changes({ since: 'now' }).next();
  same([value?.position, sent[1].url.searchParams.get('since')], ['1.1', '1.1']);
});

test('A change has the position before its batch, unless it is the last change of the batch', async () => {
  // A program that stops after a change continues from its position, and must not miss the rest of the batch.
  /** @type {(position: string, ...ids: string[]) => object} */
  const event = (position, ...ids) => ({ position, changes: ids.map(id => ({ id })) });
  const { books } = stubbedCluster(inTurn(
    json(200, { events: [event('1.2', 'a', 'b'), event('1.3', 'c', 'd')], next: '1.4', more: true }),
    json(200, { events: [event('1.5', 'e', 'f')], next: '1.5', more: false })));
  const changes = [];
  for await (const { id, position } of books.changes({ since: '1.1' })) {
    changes.push(`${id} ${position}`);
    if (changes.length === 6) {
      break;
    }
  }

  same(changes, ['a 1.1', 'b 1.2', 'c 1.2', 'd 1.3', 'e 1.4', 'f 1.5']);
});

test('restore names the skipped documents of all steps, and counts the deleted ones', async () => {
  const skippedDocuments = ['a', 'b'].map(id => ({ id, reason: 'Why.' }));
  const { books } = stubbed(inTurn(
    json(200, { restored: 0, skipped: 1, skippedDocuments: [skippedDocuments[0]], deleted: 3, next: 'c1' }),
    json(200, { restored: 0, skipped: 1, skippedDocuments: [skippedDocuments[1]], next: null })));
  same(await books.restore('2026'), { restored: 0, skipped: 2, skippedDocuments, deleted: 3 });
});

test('Only the calls that follow next ask for parts', async () => {
  const { books, sent } = stubbed(() => json(200, { items: [], deleted: 0, next: null }));
  await toArray(books.list());
  await books.summarize({}, { sum: 'p' });
  await books.deleteWhere({ n: 1 });
  await books.page({ limit: 2 }, { count: true });
  await books.page();
  same(sent.map(({ headers }) => headers.prefer), ['partial', 'partial', 'partial', 'count=exact, partial', undefined]);
});
