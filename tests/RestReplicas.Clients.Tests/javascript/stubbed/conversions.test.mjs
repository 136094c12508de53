// Unusual arguments that the client accepts, and the requests that they become.
import { same, toArray } from '../support/checks.mjs';
import { stubbed } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';

const AT = '2026-12-22';

/** A class whose fields are all optional, as TypeScript compiles it. */
class Blank {}

/**
 * The test's name, a call, and its last request.
 * @type {[string, (books: any, store: any) => unknown, string][]}
 */
const CALLS = [
  [
    'URLSearchParams can repeat a filter',
    books => toArray(books.list(new URLSearchParams('owner=ann&owner=bob'))),
    'GET ?owner=ann&owner=bob',
  ],
  [
    'restore takes its filters as URLSearchParams',
    books => books.restore(AT, new URLSearchParams({ room: '1' })),
    `POST /_restore?room=1&.at=${AT}`,
  ],
  [
    'Elements of [in] are quoted if they are empty or contain a comma',
    books => books.page({ 'name[in]': ['Falk, Ida', 'Bo', 7, ''] }),
    'GET ?name[in]="Falk, Ida",Bo,7,""',
  ],
  [
    'A string for [in] is one value, and an undefined cursor is left out',
    books => books.page({ 'name[in]': ' ann', cursor: undefined }),
    'GET ?name[in]=" ann"',
  ],
  [
    'The strings null and "" are quoted in a filter, and digits are not',
    books => books.page({ token: 'null', zip: '10', note: '', until: null }),
    'GET ?token="null"&zip=10&note=""&until=null',
  ],
  [
    'A single quotation mark in an element of [in] is escaped',
    books => books.page({ 'name[in]': ['null', '"Bo'] }),
    'GET ?name[in]="null","\\"Bo"',
  ],
  [
    'pageSize is the limit of each request of a list',
    books => toArray(books.list({ n: 1 }, { pageSize: 2 })),
    'GET ?n=1&limit=2',
  ],
  [
    'An instance of a class without fields counts as an empty query or as empty options',
    books => toArray(books.list(new Blank(), new Blank())),
    'GET',
  ],
  [
    'patchWhere with the option all and no filter selects every id',
    books => books.patchWhere({}, {}, { all: true }),
    'PATCH ?.id[exists]=true {}',
  ],
  [
    'patchWhere with the option all keeps its filter',
    books => books.patchWhere({ n: 1 }, {}, { all: true }),
    'PATCH ?n=1&all=true {}',
  ],
  [
    'The option all confirms any filter',
    books => books.deleteWhere({ 'n[exists]': true }, { all: true }),
    'DELETE ?n[exists]=true&all=true',
  ],
  [
    'The option all is sent with a filter that a missing field satisfies',
    books => books.deleteWhere({ 'n[exists]': false }, { all: true }),
    'DELETE ?n[exists]=false&all=true',
  ],
  [
    'restore passes on all=true beside a filter that a missing field satisfies',
    books => books.restore(AT, { 'n[ne]': 1, all: true }),
    `POST /_restore?n[ne]=1&all=true&.at=${AT}`,
  ],
  [
    'restore sends until in a query string as a filter',
    books => books.restore(AT, 'until=5'),
    `POST /_restore?until=5&.at=${AT}`,
  ],
  [
    'restore takes a filter named until beside the option until',
    books => books.restore(AT, { until: 5 }, { until: '1.2' }),
    `POST /_restore?until=5&.at=${AT}&.until=1.2`,
  ],
  [
    'restore accepts the same time as an argument and in the query',
    books => books.restore(AT, { '.at': AT }),
    `POST /_restore?.at=${AT}`,
  ],
  [
    'store.fetch appends the options limit and sort to the query',
    (_, store) => store.fetch('/v1/books?n=1', { limit: 5, sort: '-n' }),
    'GET ?n=1&limit=5&sort=-n',
  ],
  [
    'add without an id uses the idempotency key as the id',
    books => books.add({ n: 1 }, { idempotencyKey: 'k' }, undefined),
    'PUT /k {"n":1}',
  ],
  [
    'An empty idempotency key is accepted',
    books => books.put('a', {}, { idempotencyKey: '' }),
    'PUT /a {}',
  ],
  [
    'update accepts options for its read and for its write',
    books => books.update('a', () => {}, { consistency: 'linearizable', acks: 'all' }),
    'PATCH /a?acks=all []',
  ],
  [
    'The filters of an empty search box are left out of a read',
    books => books.page({ n: 1, 'x[like]': [], 'a[like]': '', 'b[like]': ['', 'x'] }),
    'GET ?n=1&b[like]=x',
  ],
  [
    'A merge patch may have the fields of an operation among others',
    books => books.patch('a', { op: 'remove', path: '/n', by: 'ida' }),
    'PATCH /a {"op":"remove","path":"/n","by":"ida"}',
  ],
  [
    'A merge patch may have an op and a path that are no valid operation',
    books => books.patch('a', { op: 'add', path: 'n', value: 1 }),
    'PATCH /a {"op":"add","path":"n","value":1}',
  ],
  [
    'A merge patch removes an operator that was stored as a field',
    books => books.patch('a', { $inc: null }),
    'PATCH /a {"$inc":null}',
  ],
  [
    'A merge patch may have fields that begin with $',
    books => books.patch('a', { $type: 'circle', $max: 1 }),
    'PATCH /a {"$type":"circle","$max":1}',
  ],
  [
    'An array for [like] repeats the filter',
    books => books.page({ 'name[like]': ['ida', 'falk'] }),
    'GET ?name[like]=ida&name[like]=falk',
  ],
  [
    'An array for sort is joined by commas, and a bigint is a filter value',
    books => books.page({ sort: ['-at', 'n'], n: 2n }, { limit: 5 }),
    'GET ?sort=-at,n&n=2&limit=5',
  ],
  [
    'put takes a number as an id, sends a Date as a string, and leaves out undefined fields',
    books => books.put(17, { at: new Date(0), no: undefined }),
    'PUT /17 {"at":"1970-01-01T00:00:00.000Z"}',
  ],
  [
    'add takes a number as an id',
    books => books.add(17, { guest: 'Bo' }),
    'PUT /17 {"guest":"Bo"}',
  ],
  [
    'add sends a string of JSON unchanged',
    books => books.add('{"n":1.0}', { idempotencyKey: 'k' }),
    'PUT /k {"n":1.0}',
  ],
  [
    'An object with toJSON can be an id',
    books => books.put({ toJSON: () => 'oid', toString: () => 'oid' }, {}),
    'PUT /oid {}',
  ],
  [
    'A field named __proto__ is sent',
    books => books.put('a', JSON.parse('{"__proto__":{"n":1}}')),
    'PUT /a {"__proto__":{"n":1}}',
  ],
  [
    'Options can be undefined or null, and a timeout can be a string of digits',
    books => books.put('a', {}, { timeout: '300000', ifVersion: undefined, signal: null }),
    'PUT /a {}',
  ],
  [
    'get can be the callback of Array.map',
    books => Promise.all(['a'].map(books.get)),
    'GET /a',
  ],
  [
    'update sends a change once if its function both changes and copies the document',
    books => books.update('a', (/** @type {any} */ book) => ({ ...book, price: ++book.price })),
    'PATCH /a [{"op":"replace","path":"/price","value":91}]',
  ],
  [
    'increment sends field paths as JSON pointers',
    books => books.increment('a', { 'stock.a/b': -2, 'x\\.y': 0.5 }),
    'PATCH /a [{"op":"increment","path":"/stock/a~1b","value":-2},{"op":"increment","path":"/x.y","value":0.5}]',
  ],
  [
    'putIndex sends several paths, and its filters as a query string',
    books => books.putIndex('n', { paths: ['room', 'nights[]'], unique: true, where: { 'status[ne]': 'a&b' } }),
    'PUT /_indexes/n {"paths":["room","nights[]"],"unique":true,"where":"status[ne]=a%26b"}',
  ],
  [
    'store.fetch accepts a method in lower case',
    (_, store) => store.fetch('/v1/books/a', { method: 'patch', body: '{}' }),
    'PATCH /a {}',
  ],
];

for (const [name, call, expected] of CALLS) {
  test(name, async () => {
    const { books, store, sent } = stubbed();
    await call(books, store);
    const { method, target, body = '' } = sent[sent.length - 1];
    same(`${method} ${target} ${body}`.trim(), expected);
  });
}
