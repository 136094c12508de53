// Ordinary mistakes in arguments: each one is refused before anything is written, or does what was meant.
import { refused, same } from './checks.mjs';
import { STORED, stubbed, toArray } from './stubs.mjs';

/** @import { Client } from './stubs.mjs' */
/** @typedef {(books: any, store: any) => unknown} Call */

const AT = '2026-12-22';

class Secretive {
  #name = 'Ida';
  get name() {
    return this.#name;
  }
}

/** A class whose fields are all optional, as TypeScript compiles it. */
class Blank {}

/** Calls that send nothing, each with a part of its message. @type {[string, Call][]} */
const REFUSED = [
  ["'price' is NaN", books => books.patch('a', { price: NaN })],
  ["'lines.0.n' is Infinity", books => books.put('a', { lines: [{ n: 1 / 0 }] })],
  ["'at' is an invalid Date", books => books.patch('a', { at: new Date('never') })],
  ["'tags' is an instance of Set", books => books.put('a', { tags: new Set(['red']) })],
  ["'tags.1' is undefined", books => books.put('a', { tags: ['red', undefined] })],
  ["'n' is a bigint", books => books.put('a', { n: 10n })],
  ['Await it first', books => books.put('a', Promise.resolve({}))],
  ['Await it first', books => books.patch('a', { guest: Promise.resolve('Ida') })],
  ['instance of Map', books => books.put('a', new Map([['n', 1]]))],
  ['instance of Secretive', books => books.put('a', new Secretive())],
  ['The document is undefined', books => books.put('a', undefined)],
  ['The document is an array', books => books.put('a', [1])],
  ['The document is "Ida"', books => books.add('Ida')],
  ['contains itself', books => books.put('a', circular())],
  ['The id is undefined', books => books.put(undefined, {})],
  ['The id is undefined', books => books.add(undefined, {})],
  ['The id is null', books => books.delete(null)],
  ['The id is an object', books => books.get({ id: 'a' })],
  ['The id is NaN', books => books.update(NaN, () => {})],
  ['15 digits', books => books.get(2 ** 60)],
  ["The collection's name is undefined", (_, store) => store.collection(undefined)],
  ['The id is undefined', (books, store) => store.batch().put(books, undefined, {})],
  ['version to check is undefined', (books, store) => store.batch().check(books, 'a', undefined)],
  ["'ifversion' is not an option", (books, store) => store.batch().put(books, 'a', {}, { ifversion: '1.1' })],
  ['store.lease()', (_, store) => store.batch().fence({ name: 'report' })],
  ["'ifVersion' is 7.1", books => books.put('a', {}, { ifVersion: 7.10 })],
  ["'ifVersion' is \"\"", books => books.delete('a', { ifVersion: '' })],
  ['for the options is "7.1"', books => books.delete('a', '7.1')],
  ["'idempotencyKey' is not an option", books => books.update('a', () => {}, { idempotencyKey: 'mine' })],
  ['visible ASCII', books => books.put('a', {}, { idempotencyKey: 'заказ-1' })],
  ['with its unit', books => books.put('a', {}, { expires: 60_000 })],
  ['AbortSignal', books => books.put('a', {}, { signal: new AbortController() })],
  ["'timeout' is 0", books => books.put('a', {}, { timeout: 0 })],
  ["'timeout' is \"3s\"", books => books.put('a', {}, { timeout: '3s' })],
  ["'n[gte]'", books => books.list({ n: { gte: 2 } })],
  ["'owner[in]'", books => books.list({ owner: ['ann', 'bob'] })],
  ['an empty array', books => books.list({ 'owner[in]': [] })],
  ['is NaN', books => books.list({ 'n[gte]': NaN })],
  ['instance of Map', books => books.list(new Map([['owner', 'ann']]))],
  ['instance of RegExp', books => books.page({ name: /ida/ })],
  ['The query is an object', books => books.deleteWhere({ room: 1, [Symbol('or')]: [] })],
  ["'room' is undefined", books => books.restore(AT, { room: undefined })],
  ["'room' is undefined", books => books.deleteWhere({ paid: false, room: undefined })],
  ["'room' is undefined", books => books.patchWhere({ paid: false, room: undefined }, {})],
  ["'name[prefix]' is \"\"", books => books.deleteWhere({ 'name[prefix]': '' })],
  ["'timeout[eq]'", books => books.deleteWhere({ paid: false, timeout: 30 })],
  ["'all[eq]'", books => books.patchWhere({ all: true }, {})],
  ["'name[in]' is \"\"", books => books.deleteWhere({ 'name[in]': [].join(',') })],
  ["'fields' is \"\"", books => books.list({ fields: '' })],
  ['Give it once', books => books.restore(AT, { '.at': '2025' })],
  ["takes no 'ifVersion'", (books, store) => store.batch().add(books, 'a', {}, { ifVersion: '1.1' })],
  ['has no filter', books => books.deleteWhere({})],
  ['call patchWhere({}, patch, { all: true })', books => books.patchWhere({}, {})],
  ["'all[eq]'", books => books.patchWhere('paid=false&all=true', {})],
  ["'until' is an option", books => books.restore(AT, { until: '1.2' })],
  ["'until' is an option", books => books.restore(AT, { room: 1, until: '1.2' }, { preview: true })],
  ["'all' is an option", books => books.restore(AT, { all: true })],
  ["'idempotencyKey' is an option", books => books.restore(AT, { idempotencyKey: 'mine' })],
  ["Pass its 'value'", books => books.putSchema({ value: { required: ['room'] }, version: '1.1' })],
  ["Pass its 'value'", books => books.putSchema({ value: {}, version: undefined, required: ['room'] })],
  ["takes no 'limit'", books => books.deleteWhere({ paid: false, limit: 1 })],
  ['time to restore is undefined', books => books.restore(undefined)],
  ["'preview' is an option", books => books.restore(AT, 'preview=true')],
  ["'previev' is not an option", books => books.restore(AT, {}, { previev: true })],
  ["amount for 'n' is \"1\"", books => books.increment('a', { n: '1' })],
  ['{ views: 1 }', books => books.increment('a', 'n')],
  ["'uniqe' is not a member", books => books.putIndex('email', { path: 'email', uniqe: true })],
  ["'unique' is not an option", books => books.putIndex('email', 'email', { unique: true })],
  ["'ttl' is 30", (_, store) => store.lease('report', { ttl: 30 })],
  ['begins with a slash', (_, store) => store.fetch('v1/books')],
  ['JSON.stringify', (_, store) => store.fetch('/v1/books/a', { method: 'PUT', body: {} })],
  ['has no body', (_, store) => store.fetch('/v1/books/a', { body: '{}' })],
  ["'credentials' is not an option", (_, store) => store.fetch('/v1/books', { credentials: 'include' })],
];

/** Functions that return something else than the document. @type {((book: any) => unknown)[]} */
const WRONG_UPDATES = [
  book => book.address = { city: 'Bergen' },
  book => book.address ??= {},
  book => Object.assign(book.address, { zip: '1' }),
  book => book.lines.pop(),
  book => book.lines.push({ n: 2 }),
  book => book.lines.splice(0, 1),
  book => book.paidAt = new Date(0),
  book => book.price += 1,
  book => ({ ...book, price: book.price + book.extra }),
  book => ({ ...book, price: book.price / 0 }),
  async book => book.address = { city: 'Bergen' },
  changing(book => book.paid = true, () => ({ ok: true })),
  changing(book => book.address.city = 'Bergen', () => STORED),
  changing(book => book.price = 1, () => ({ price: 1 })),
  changing(book => delete book.price, () => ({ ok: true })),
  changing(book => delete book.price, () => STORED),
  book => ({ id: 'a', value: book, version: '1.1' }),
  () => ({ id: 'a', value: STORED, version: '1.1', paid: true }),
];

/** Functions that return another object as the document. @type {[(book: any) => unknown, object][]} */
const RIGHT_UPDATES = [
  [() => ({ guest: 'Bo' }), { guest: 'Bo' }],
  [changing(book => book.paid = true, book => ({ ...book, n: 1 })), { ...STORED, paid: true, n: 1 }],
  [changing(book => book.price = 1, book => ({ ...book, price: 2 })), { ...STORED, price: 2 }],
  [changing(book => book.price = undefined, book => ({ ...book })), { ...STORED, price: undefined }],
  [changing(book => book.price = 1, book => ({ guest: book.guest, price: 1 })), { guest: 'Ida', price: 1 }],
];

/** Calls, each with its last request. @type {[Call, string][]} */
const MEANT = [
  [books => toArray(books.list(new URLSearchParams('owner=ann&owner=bob'))), 'GET ?owner=ann&owner=bob'],
  [books => books.restore(AT, new URLSearchParams({ room: '1' })), `POST /_restore?room=1&.at=${AT}`],
  [books => books.page({ 'name[in]': ['Falk, Ida', 'Bo', 7, ''] }), 'GET ?name[in]="Falk, Ida",Bo,7,""'],
  [books => books.page({ 'name[in]': 'ann,bob', owner: undefined }), 'GET ?name[in]=ann,bob'],
  [books => books.page({ name: '"Falk"', zip: '"10"', note: '' }), 'GET ?name="Falk"&zip="10"&note=""'],
  [books => books.page({ 'name[in]': ['"Falk, Ida"', '"Bo'] }), 'GET ?name[in]="Falk, Ida","\\"Bo"'],
  [books => toArray(books.list(new Blank(), new Blank())), 'GET'],
  [books => books.patchWhere({}, {}, { all: true }), 'PATCH ?.id[exists]=true {}'],
  [books => books.patchWhere({ n: 1 }, {}, { all: true }), 'PATCH ?n=1 {}'],
  [books => books.deleteWhere({ 'n[exists]': true }, { all: true }), 'DELETE ?n[exists]=true'],
  [books => books.deleteWhere({ 'n[exists]': false }, { all: true }), 'DELETE ?n[exists]=false&all=true'],
  [books => books.restore(AT, { 'n[ne]': 1, all: true }), `POST /_restore?n[ne]=1&all=true&.at=${AT}`],
  [books => books.restore(AT, 'until=5'), `POST /_restore?until=5&.at=${AT}`],
  [books => books.restore(AT, { until: 5 }, { until: '1.2' }), `POST /_restore?until=5&.at=${AT}&.until=1.2`],
  [books => books.restore(AT, { '.at': AT }), `POST /_restore?.at=${AT}`],
  [(_, store) => store.fetch('/v1/books?n=1', { limit: 5, sort: '-n' }), 'GET ?n=1&limit=5&sort=-n'],
  [books => books.add({ n: 1 }, { idempotencyKey: 'k' }, undefined), 'PUT /k {"n":1}'],
  [books => books.put('a', {}, { idempotencyKey: '' }), 'PUT /a {}'],
  [books => books.update('a', () => {}, { consistency: 'linearizable', acks: 'all' }), 'PATCH /a?acks=all []'],
  [books => books.page({ 'name[like]': ['ida', 'falk'] }), 'GET ?name[like]=ida&name[like]=falk'],
  [books => books.page({ sort: ['-at', 'n'], n: 2n }, { limit: 5 }), 'GET ?sort=-at,n&n=2&limit=5'],
  [books => books.put(17, { at: new Date(0), no: undefined }), 'PUT /17 {"at":"1970-01-01T00:00:00.000Z"}'],
  [books => books.add(17, { guest: 'Bo' }), 'PUT /17 {"guest":"Bo"}'],
  [books => books.add('{"n":1.0}', { idempotencyKey: 'k' }), 'PUT /k {"n":1.0}'],
  [books => books.put({ toJSON: () => 'oid', toString: () => 'oid' }, {}), 'PUT /oid {}'],
  [books => books.put('a', JSON.parse('{"__proto__":{"n":1}}')), 'PUT /a {"__proto__":{"n":1}}'],
  [books => books.put('a', {}, { timeout: '300000', ifVersion: undefined, signal: null }), 'PUT /a {}'],
  [books => Promise.all(['a'].map(books.get)), 'GET /a'],
  [
    books => books.update('a', (/** @type {any} */ book) => ({ ...book, price: ++book.price })),
    'PATCH /a [{"op":"replace","path":"/price","value":91}]',
  ],
  [
    books => books.increment('a', { 'stock.a/b': -2, 'x\\.y': 0.5 }),
    'PATCH /a [{"op":"increment","path":"/stock/a~1b","value":-2},{"op":"increment","path":"/x.y","value":0.5}]',
  ],
  [
    books => books.putIndex('n', { paths: ['room', 'nights[]'], unique: true, where: { 'status[ne]': 'a&b' } }),
    'PUT /_indexes/n {"paths":["room","nights[]"],"unique":true,"where":"status[ne]=a%26b"}',
  ],
  [(_, store) => store.fetch('/v1/books/a', { method: 'patch', body: '{}' }), 'PATCH /a {}'],
];

/** @param {Client} client */
export async function all(client) {
  for (const [part, call] of REFUSED) {
    const { books, store, sent } = stubbed(client);
    const error = await refused(Promise.resolve().then(() => call(books, store)));
    same([error.name, error.message.includes(part), sent.length], ['TypeError', true, 0], `${call}: ${error.message}`);
  }

  for (const change of WRONG_UPDATES) {
    const { books, sent } = stubbed(client);
    const error = await refused(books.update('a', change));
    same([error.name, sent.map(({ method }) => method)], ['TypeError', ['GET']], `${change}: ${error.message}`);
  }

  for (const [change, expected] of RIGHT_UPDATES) {
    same((await stubbed(client).books.update('a', change)).value, expected);
  }

  for (const [call, expected] of MEANT) {
    const { books, store, sent } = stubbed(client);
    await call(books, store);
    const { method, url, body = '' } = sent[sent.length - 1];
    const target = decodeURIComponent(url.pathname.slice(books.path.length) + url.search.replaceAll('+', ' '));
    same(`${method} ${target} ${body}`.trim(), expected, String(call));
  }

  await checkStoreOptions(client);
  await checkSharedOptions(client);
}

/** @param {Client} client */
async function checkSharedOptions(client) {
  const { books, store, sent } = stubbed(client);
  const options = { expires: '1h', ifVersion: null, timeout: 300_000, signal: new AbortController().signal };
  await store.batch().add(books, 'a', {}, options).execute();
  const operation = { op: 'put', collection: 'books', id: 'a', ifNoneMatch: '*', expires: '1h', document: {} };
  same(sent[0].body, JSON.stringify({ operations: [operation] }));
}

/** @param {Client} client */
async function checkStoreOptions(client) {
  for (const options of [{ timeout: undefined }, { timeout: '300000' }, { apiKey: 'rr_key\r\n' }, { port: 80 }]) {
    const { books, sent } = stubbed(client, undefined, options);
    same((await books.get('a'))?.value, STORED);
    same(sent[0].headers['x-api-key'], options.apiKey?.trim());
  }

  for (const options of [{ apiKey: 'secret\u200b' }, { apikey: 'secret' }, { fetch: {} }, { nodeTimeout: NaN }]) {
    const error = await refused(Promise.resolve().then(() => stubbed(client, undefined, options)));
    same([error.name, error.message.includes('secret')], ['TypeError', false], error.message);
  }
}

/**
 * Returns a function for update that changes its argument, and then returns something.
 * @param {(book: any) => unknown} change
 * @param {(book: any) => unknown} result
 * @returns {(book: any) => unknown}
 */
function changing(change, result) {
  return book => {
    change(book);
    return result(book);
  };
}

function circular() {
  const book = { self: {} };
  book.self = book;
  return book;
}
