// Queries that need more time than a short attempt has, and numbered pages that a node ends early.
import { refused, same, until } from '../support/checks.mjs';
import { item, json } from '../support/responses.mjs';
import { inTurn, neverAnswer, stubbed } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';

/** @import { Sent } from '../support/stubs.mjs' */

const NODES = { nodes: 'http://n1,http://n2', nodeTimeout: 20 };
const tooShort = (headers = {}) => json(422, { type: 'needs-index', detail: 'Create an index.' }, headers);
const page = (more = {}, headers = {}) => json(200, { items: [item('a')], next: null, ...more }, headers);
const isProbe = (/** @type {Sent} */ sent) => sent.target === '/health/live';
const timeoutsOf = (/** @type {Sent[]} */ sent) => sent.filter(each => !isProbe(each)).map(each => each.timeout);

test('A long query stays at its node while that node responds to probes with any status', async () => {
  const { books, sent } = stubbed(async request => {
    if (request.number !== 2) {
      return isProbe(request) ? json(503, {}) : tooShort();
    }

    await until(() => sent.filter(isProbe).length >= 3);
    request.signal.throwIfAborted();
    return page();
  }, NODES);
  same((await books.page()).items.length, 1);
  same([timeoutsOf(sent), new Set(sent.map(({ url }) => url.host)).size], [[816, 57_000], 1]);
});

test('A node that freezes in a long query is left after one probe, and the next attempt is short', async () => {
  const answers = [() => tooShort(), neverAnswer, neverAnswer, () => page()];
  const { books, sent } = stubbed(request => answers[request.number - 1](request), NODES);
  await books.page();
  same([timeoutsOf(sent), sent.map(isProbe)], [[816, 57_000, 1_632], [false, false, true, false]]);
});

test('A signal ends a long query', async () => {
  const stopping = new AbortController();
  const { books, sent } = stubbed(request => request.number === 1 ? tooShort() : neverAnswer(request), NODES);
  const call = refused(books.page({}, { signal: stopping.signal }));
  await until(() => sent.length > 1);
  stopping.abort();
  same((await call).name, 'AbortError');
});

/** With this nodeTimeout, no probe comes between the answers. */
const UNPROBED = { nodeTimeout: 19_000 };

test('An aggregation continues with a long attempt, and after a failure with a short one', async () => {
  const items = [{ by: {}, count: 2 }];
  const { books, sent } = stubbed(inTurn(page({ items, next: 'c' }), json(504, {}), page({ items })), UNPROBED);
  same((await books.summarize({}, { timeout: 300_000 })).items[0].count, 4);
  same(timeoutsOf(sent), [16_000, 57_000, 16_000]);
});

test('The refusal of a long attempt is final, and a claim keeps its key', async () => {
  const { books, sent } = stubbed(() => tooShort(), UNPROBED);
  same((await refused(books.where({}).modifyFirst({ n: 1 }))).problem, 'needs-index');
  same([sent.length, sent[1].headers['idempotency-key']], [2, sent[0].headers['idempotency-key']]);
});

test("A timeout that the node refuses is halved, and the program's own timeout stays", async () => {
  const tooLong = json(400, { parameter: 'timeout' });
  const { books, sent } = stubbed(inTurn(tooShort(), tooLong, page(), tooShort()), UNPROBED);
  await books.page();
  same((await refused(books.page('timeout=5'))).statusCode, 422);
  same(timeoutsOf(sent), [16_000, 57_000, 28_500, 5]);
});

test('A node that is behind the session gets no long attempt', async () => {
  const answers = inTurn(page({}, { 'Replica-Position': '1.9' }), tooShort({ 'Replica-Position': '1.2' }), page());
  const { books, sent } = stubbed(answers, UNPROBED);
  await books.page();
  await books.page();
  same([sent[2].target, sent[2].timeout], ['?minPosition=1.9', 16_000]);
});

test('An inexact count gets a long attempt, and then fails', async () => {
  const { books, sent } = stubbed(() => page({ count: 7, countIsExact: false }), UNPROBED);
  same((await refused(books.page({}, { count: true }))).problem, 'needs-index');
  same((await refused(books.page({}, { count: true, offset: 0 }))).problem, 'needs-index');
  same(timeoutsOf(sent), [16_000, 57_000, 16_000, 57_000]);
});

test('A numbered page that a node has ended early is filled by cursor', async () => {
  const { books, sent } = stubbed(() => page({ next: 'c' }));
  same((await books.page({ limit: 2 }, { offset: 10_001 })).items.length, 2);
  const targets = sent.map(({ target }) => target);
  same(targets, ['?fields=.id&limit=1&.offset=10000', '?limit=2&cursor=c', '?limit=1&cursor=c']);
});
