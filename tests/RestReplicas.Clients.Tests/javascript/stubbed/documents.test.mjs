// The requests for single documents and for batches, and what the client reads from the responses.
import { same } from '../support/checks.mjs';
import { json, written } from '../support/responses.mjs';
import { inTurn, STORED, stubbed, stubbedCluster } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';

/** @import { Sent } from '../support/stubs.mjs' */

/**
 * Returns the method, target, condition, media type and body of the only request.
 * @param {Sent[]} requests
 */
function describe(requests) {
  same(requests.length, 1);
  const [{ method, target, headers, body }] = requests;
  const condition = headers['if-match'] ?? headers['if-none-match'];
  const type = headers['content-type']?.slice('application/'.length);
  return [method, target, condition, type, body].filter(part => part !== undefined);
}

/** @type {Record<string, [(books: import('restreplicas').ReplicaCollection<any>) => unknown, string[]]>} */
const WRITES = {
  'put sends a string of JSON unchanged, and a Date as the time of expiry': [
    books => books.put('a', '{"n":1.00}', { expires: new Date(0) }),
    ['PUT', '/a?expires=1970-01-01T00:00:00.000Z', 'json', '{"n":1.00}'],
  ],
  'add sends a PUT with If-None-Match, and a duration for expiry': [
    books => books.add('a', { n: 1 }, { expires: '2s' }),
    ['PUT', '/a?expires=2s', '*', 'json', '{"n":1}'],
  ],
  'patch sends an object as a merge patch': [
    books => books.patch('a', {}, { ifVersion: '*' }),
    ['PATCH', '/a', '*', 'merge-patch+json', '{}'],
  ],
  'patch sends a string with an array as a JSON Patch': [
    books => books.patch('a', ' []'),
    ['PATCH', '/a', 'json-patch+json', ' []'],
  ],
  'putIndex sends a string as the path of the index': [
    books => books.putIndex('_byCount', 'count'),
    ['PUT', '/_indexes/_byCount', 'json', '{"path":"count"}'],
  ],
};

for (const [name, [write, expected]] of Object.entries(WRITES)) {
  test(name, async () => {
    const { books, sent } = stubbedCluster(written);
    await write(books);
    same(describe(sent), expected);
  });
}

test('put sends ifVersion as If-Match, and returns the new version', async () => {
  const { books, sent } = stubbedCluster(written);
  same(await books.put('a', { n: 1 }, { ifVersion: '1.1' }), { id: 'a', value: { n: 1 }, version: '1.2' });
  same(describe(sent), ['PUT', '/a', '"1.1"', 'json', '{"n":1}']);
});

test('delete sends ifVersion as If-Match, and returns false for a missing document', async () => {
  const { books, sent } = stubbedCluster(() => json(404, { type: 'not-found' }));
  same(await books.delete('a', { ifVersion: '1.1' }), false);
  same(describe(sent), ['DELETE', '/a', '"1.1"']);
});

test('increment returns the document from the response', async () => {
  const { books } = stubbed(() => json(200, { n: 2 }, { ETag: '"1.2"' }));
  same(await books.increment('a', { n: 1 }), { id: 'a', version: '1.2', value: { n: 2 } });
});

test('increment returns no value if the response has only the id and the version', async () => {
  const { books } = stubbed(() => json(200, { id: 'a', version: '1.2' }, { ETag: '"1.2"' }));
  same(await books.increment('a', { n: 1 }), { id: 'a', version: '1.2' });
});

const FROM_HEADERS = ['1.1', ['/a']];
const FROM_LIST = ['1.7', ['/a', '?.id="a"']];

/**
 * The headers ETag and Replica-Expires, and the version and the requests that they lead to.
 * @type {Record<string, [string, string | undefined, unknown]>}
 */
const HEADERS = {
  'get takes the version from a weak ETag': ['W/"1.1"', 'never', FROM_HEADERS],
  "get takes the version from an ETag with a proxy's suffix": ['"1.1-gzip"', '2099-12-31T12:00:00.250Z', FROM_HEADERS],
  'get reads the document from a list if Replica-Expires is missing': ['"1.1"', undefined, FROM_LIST],
  "get reads the document from a list if the ETag is a proxy's hash": ['"5f3a-61b"', 'never', FROM_LIST],
  "get reads the document from a list if the ETag is a proxy's number": ['"1234"', 'never', FROM_LIST],
};

for (const [name, [tag, expiry, expected]] of Object.entries(HEADERS)) {
  test(name, async () => {
    const times = { updatedAt: '2026-01-01T00:00:00Z', expiresAt: '2099-12-31T12:00:00.250Z' };
    const list = json(200, { items: [{ id: 'a', version: '1.7', ...times, document: STORED }], next: null });
    const { books, sent } = stubbedCluster(inTurn(json(200, STORED, { ETag: tag, 'Replica-Expires': expiry }), list));
    same([(await books.get('a'))?.version, sent.map(({ target }) => target)], expected);
  });
}

test('A batch sends its operations in one request, and returns the position from the body', async () => {
  // After a repeated attempt, only the body has the position of the first one.
  const { store, books, sent } = stubbedCluster(() => json(200, { position: '1.5' }, { 'Replica-Position': '1.9' }));
  const batch = store.batch()
    .put(books, 'a', { n: 1 }, { ifVersion: '1.1' })
    .add(books, 'b', '{"n":1.00}')
    .patch(books, 'c', {}, { ifVersion: '1.2' })
    .delete(books, 'd')
    .check(books, 'e', '1.4')
    .check(books, 'f', null)
    .add(books, 'g', {}, { expires: '2s' });
  same(await batch.execute({ idempotencyKey: 'mine' }), '1.5');
  const operations = [
    '{"op":"put","collection":"books","id":"a","ifMatch":"1.1","document":{"n":1}}',
    '{"op":"put","collection":"books","id":"b","ifNoneMatch":"*","document":{"n":1.00}}',
    '{"op":"patch","collection":"books","id":"c","ifMatch":"1.2","patch":{}}',
    '{"op":"delete","collection":"books","id":"d"}',
    '{"op":"check","collection":"books","id":"e","ifMatch":"1.4"}',
    '{"op":"check","collection":"books","id":"f","ifNoneMatch":"*"}',
    '{"op":"put","collection":"books","id":"g","ifNoneMatch":"*","expires":"2s","document":{}}',
  ];
  same([sent[0].headers['idempotency-key'], sent[0].body], ['mine', `{"operations":[${operations}]}`]);
});

test("An operation of a batch accepts a single write's options, with timeout and signal", async () => {
  const { books, store, sent } = stubbed();

  /** @type {object} */
  const options = { expires: '1h', ifVersion: null, timeout: 300_000, signal: new AbortController().signal };
  await store.batch().add(books, 'a', {}, options).execute();
  const operation = { op: 'put', collection: 'books', id: 'a', ifNoneMatch: '*', expires: '1h', document: {} };
  same(sent[0].body, JSON.stringify({ operations: [operation] }));
});
