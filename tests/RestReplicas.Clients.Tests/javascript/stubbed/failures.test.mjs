// The errors of calls that fail, and what they say about whether a write was applied.
import { refused, same } from '../support/checks.mjs';
import { client } from '../support/environment.mjs';
import { forbidden, json, raw, written } from '../support/responses.mjs';
import { inTurn, stubbed, stubbedCluster } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';

/**
 * What a write's first attempt meets, and the write's outcome if the second attempt is refused with 403.
 * @type {Record<string, [Response | Error, string]>}
 */
const BEFORE_403 = {
  'a refused connection': [new TypeError('fetch failed', { cause: { code: 'ECONNREFUSED' } }), 'notApplied'],
  'a reset connection': [new TypeError('fetch failed', { cause: { code: 'ECONNRESET' } }), 'unknown'],
  "a network error with 'refused' only in its URL":
    [new TypeError('error sending request for url (http://n1/v1/books/refused): connection closed'), 'unknown'],
  'a 504 for a committed write': [json(504, { type: 'acks-incomplete', outcome: 'committed' }), 'unknown'],
  "a proxy's 500": [new Response('<html>', { status: 500 }), 'unknown'],
};

for (const [event, [first, outcome]] of Object.entries(BEFORE_403)) {
  test(`After ${event} and then a 403, a write's outcome is ${outcome}`, async () => {
    const { books } = stubbed(inTurn(first, forbidden()));
    same((await refused(books.put('refused', {}))).outcome, outcome);
  });
}

/** The first response to a write, and the write's outcome if the second attempt is refused with 412. */
const BEFORE_412 = [
  { event: 'a 504 with an unknown outcome', status: 504, outcome: 'unknown', expected: 'unknown' },
  { event: 'a 504 with an unknown outcome', status: 504, outcome: 'unknown', position: '1.3', expected: 'notApplied' },
  { event: 'a 504 for a write that was not applied', status: 504, outcome: 'none', expected: 'notApplied' },
  { event: 'a 502', status: 502, expected: 'unknown' },
  { event: 'a 503', status: 503, expected: 'notApplied' },
];

for (const { event, status, outcome, position, expected } of BEFORE_412) {
  const refusal = position ? 'a 412 with a log position' : 'a 412';
  test(`After ${event} and then ${refusal}, the error has the details and the outcome ${expected}`, async () => {
    const problem = { type: 'precondition-failed', detail: 'No.', current: '1.2', path: '/operations/3/id' };
    const second = json(412, problem, { 'Replica-Position': position });
    const { books } = stubbedCluster(inTurn(json(status, { outcome }), second));
    const error = await refused(books.put('a', {}, { idempotencyKey: 'mine', ifVersion: '1.1' }));
    same(
      [error.outcome, error.statusCode, error.problem, error.currentVersion, error.operation, error.idempotencyKey],
      [expected, 412, 'precondition-failed', '1.2', 3, 'mine'],
      error.message);
    same(error instanceof client.ReplicaStoreError, true);
  });
}

test('A read fails after three 500s, and its error names the request, the node and the reason', async () => {
  const { books, sent } = stubbedCluster(() => json(500, { detail: 'No.' }));
  const { message } = await refused(books.get('a'));
  same([/GET \/v1\/books\/a .*http:\/\/n1 .*500.*No\./.test(message), sent.length], [true, 3], message);
});

test('A write that is answered with 200 and an HTML page fails', async () => {
  const { books } = stubbedCluster(() => raw(200, '<html>', { 'Content-Type': 'text/html' }));
  const { message } = await refused(books.put('a', {}));
  same(/PUT \/v1\/books\/a .*200/.test(message), true, message);
});

test('An add that is repeated with the idempotency key of its error uses the same id', async () => {
  const { books, sent } = stubbedCluster(inTurn(json(504, { outcome: 'unknown' }), written()), { timeout: 50 });
  const { idempotencyKey } = await refused(books.add({}));
  await books.add({}, { idempotencyKey, timeout: 9_000 });
  same(sent[1].target, sent[0].target);
});

test("A write fails without another attempt if Retry-After is later than the call's timeout", async () => {
  const overloaded = json(429, { outcome: 'none' }, { 'Retry-After': '3600' });
  const { books, sent } = stubbedCluster(inTurn(json(504, { outcome: 'unknown' }), overloaded), { timeout: 9_000 });
  const error = await refused(books.put('a', {}, { idempotencyKey: 'mine' }));
  same([error.outcome, error.idempotencyKey, error.statusCode, sent.length], ['unknown', 'mine', undefined, 2]);
});
