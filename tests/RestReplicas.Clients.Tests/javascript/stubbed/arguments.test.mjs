// Mistakes in arguments that the client refuses before it sends anything.
import { refused, same } from '../support/checks.mjs';
import { stubbed } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';

/** @typedef {(books: any, store: any) => unknown} Call */

const AT = '2026-12-22';

class Secretive {
  #name = 'Ida';
  get name() {
    return this.#name;
  }
}

function circular() {
  const book = { self: {} };
  book.self = book;
  return book;
}

/** Calls that send nothing, each with a part of its message. @type {[string, Call][]} */
const REFUSED = [
  ["'price' is NaN", books => books.patch('a', { price: NaN })],
  ["'lines.0.n' is Infinity", books => books.put('a', { lines: [{ n: 1 / 0 }] })],
  ["'at' is an invalid Date", books => books.patch('a', { at: new Date('never') })],
  ["'tags' is an instance of Set", books => books.put('a', { tags: new Set(['red']) })],
  ["'tags.1' is undefined", books => books.put('a', { tags: ['red', undefined] })],
  ['The document is a bigint', books => books.put('a', 10n)],
  ["'owner' is undefined", books => books.page({ owner: undefined })],
  ["'owner' is undefined", books => books.summarize({ owner: undefined })],
  ["'group' is undefined", books => books.list({ group: undefined })],
  ['Use where()', books => books.page({ owner: '"ann"' })],
  ['Use where()', books => books.page({ 'owner[in]': ['bo', '"ann"'] })],
  ['Pass an array', books => books.page({ 'owner[in]': 'bo,ann' })],
  ["'pageSize'", books => books.list({ limit: 2 })],
  ["'pageSize'", books => books.list('n=1&limit=2')],
  ['list(filter, { pageSize', books => books.list({ pageSize: 2 })],
  ["'pageSize'", books => books.list({}, { limit: 2 })],
  ["'pageSize'", books => books.where({}).list({ limit: 2 })],
  ["'pageSize'", books => books.versions('a', { limit: 2 })],
  ["modify(id, { 'votes.ann'", books => books.patch('a', { 'votes.ann': 2 })],
  ["modify(id, { 'votes.ann'", books => books.patchWhere('n=1', '{"votes.ann":null}')],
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
  ['an empty array', books => books.deleteWhere({ paid: false, 'name[like]': [] })],
  ['an empty array', books => books.page({ 'readers[contains]': [] })],
  ['an empty array', books => books.page({ 'status[ne]': [] })],
  ["'name[like]' is \"\"", books => books.patchWhere({ paid: false, 'name[like]': [''] }, {})],
  ["Write [{ op: 'increment', path: \"/n\"", books => books.patch('a', { op: 'increment', path: '/n', value: 1 })],
  ['is an array, even with one', books => books.patchWhere('n=1', '{"op":"remove","path":"/n"}')],
  ['is an array, even with one', books => books.patch('a', { op: 'remove', path: '/n', from: null })],
  ['is an array, even with one', (_, store) => store.batch().patch('b', 'a', { op: 'move', from: '/a', path: '/b' })],
  ["[{ op: 'increment'", books => books.patch('a', { $inc: { n: 1 }, $set: { paid: true } })],
  ['would store $set', books => books.where({ n: 1 }).patch({ $set: { paid: true } })],
  ['nothing to undo', books => books.delete('a', { undoable: true, ifVersion: null })],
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
  ['backslash in a name', books => books.increment('a', { 'CORP\\bob': 1 })],
  ["'uniqe' is not a field", books => books.putIndex('email', { path: 'email', uniqe: true })],
  ["'unique' is not an option", books => books.putIndex('email', 'email', { unique: true })],
  ["'ttl' is 30", (_, store) => store.lease('report', { ttl: 30 })],
  ['begins with a slash', (_, store) => store.fetch('v1/books')],
  ['JSON.stringify', (_, store) => store.fetch('/v1/books/a', { method: 'PUT', body: {} })],
  ['has no body', (_, store) => store.fetch('/v1/books/a', { body: '{}' })],
  ["'credentials' is not an option", (_, store) => store.fetch('/v1/books', { credentials: 'include' })],
];

for (const [part, call] of REFUSED) {
  const code = String(call).replace(/^.*? => /, '');
  test(`${code} throws a TypeError that explains the mistake, and sends nothing`, async () => {
    const { books, store, sent } = stubbed();
    const error = await refused(Promise.resolve().then(() => call(books, store)));
    same([error.name, error.message.includes(part), sent.length], ['TypeError', true, 0], error.message);
  });
}

for (const id of ['', '..', '_changes']) {
  test(`get throws a TypeError for '${id}', which is not a valid id`, async () => {
    same((await refused(stubbed().books.get(id))).name, 'TypeError');
  });
}
