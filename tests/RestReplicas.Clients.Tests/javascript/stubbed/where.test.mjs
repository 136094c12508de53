// What where() sends, and what it refuses.
import { refused, same } from '../support/checks.mjs';
import { client } from '../support/environment.mjs';
import { item, json } from '../support/responses.mjs';
import { inTurn, stubbed } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';

const {
  and, eq, exists, gt, hasAll, hasLength, hasType, isNull, jsonFilter, like, lt, matches, ne, noneOf, not, oneOf, or,
  some,
} = /** @type {any} */ (client);

/**
 * A unique index is refused if its filter differs from the stored one, so these translations must stay.
 * @type {[() => any, string][]}
 */
const TRANSLATED = [
  [() => ({ a: 'x', b: new Date(0) }), '{"$and":[{"a":"x"},{"b":"1970-01-01T00:00:00.000Z"}]}'],
  [() => ({ a: JSON.parse('{"$ne":null}') }), '{"a":{"$eq":{"$ne":null}}}'],
  [() => ({ a: oneOf([1, { $gt: 1 }]) }), '{"$or":[{"a":{"$in":[1]}},{"a":{"$eq":{"$gt":1}}}]}'],
  [() => ({ a: noneOf(new Set([1, 2])) }), '{"a":{"$nin":[1,2]}}'],
  [() => ({ a: or(isNull(), gt(2n ** 64n)) }), '{"$or":[{"a":null},{"a":{"$gt":18446744073709551616}}]}'],
  [() => ({ a: not(exists()) }), '{"$nor":[{"a":{"$exists":true}}]}'],
  [() => ({ a: noneOf([['x', 'y']]) }), '{"a":{"$nin":[["x","y"]]}}'],
  [() => ({ a: and(...['x', 'y'].map(like)) }), '{"$and":[{"a":{"$like":"x"}},{"a":{"$like":"y"}}]}'],
  [() => ({ $type: hasType('boolean') }), '{"\\\\$type":{"$type":"bool"}}'],
  [() => ({ a: matches(/^t\d/i) }), '{"a":{"$regex":"^t\\\\d","$options":"i"}}'],
  [() => ({ a: some({ b: 1 }) }), '{"a":{"$elemMatch":{"b":1}}}'],
  [() => ({ a: some(and(gt(1), lt(3))) }), '{"a":{"$elemMatch":{"$gt":1,"$lt":3}}}'],
  [() => ({ a: some(not(or(1, 2))) }), '{"a":{"$elemMatch":{"$ne":2,"$not":{"$not":{"$ne":1}}}}}'],
  [() => or({ a: ne(1) }, jsonFilter('{"b":{"$gt":1.10}}')), '{"$or":[{"a":{"$ne":1}},{"b":{"$gt":1.10}}]}'],
];

for (const [filter, expected] of TRANSLATED) {
  test(`where sends ${String(filter).slice('() => '.length)} as ${expected}`, async () => {
    const { books, sent } = stubbed();
    await books.where(filter()).page();
    same([sent[0].method, sent[0].target, sent[0].body], ['POST', '/_find', `{"where":${expected}}`]);
  });
}

/** Calls that send nothing, each with a part of its message. @type {[string, (books: any) => unknown][]} */
const REFUSED = [
  ["The value for 'token' is null", books => books.where({ token: null })],
  ['write isNull()', books => books.where({ token: undefined })],
  ["eq() for 'token' is null", books => books.where({ token: eq(null) })],
  ["ne() for 'token' is undefined", books => books.where({ token: ne() })],
  ['An element of the argument of oneOf()', books => books.where({ token: oneOf(['a', null]) })],
  ["'token' is null", books => books.where({ lines: some({ token: or('a', null) }) })],
  ["'token' is null", books => books.where({ token: { toJSON: () => null } })],
  ['The filter is undefined', books => books.where()],
  ['The filter is undefined', books => books.where(and({ a: 1 }, undefined))],
  ['The filter is "a=1"', books => books.where('a=1')],
  ['The filter is an object', books => books.where({ [Symbol('or')]: [] })],
  ['Await it first', books => books.where({ a: Promise.resolve(1) })],
  ['is NaN. Pass a string, a finite number', books => books.where({ a: gt(NaN) })],
  ['a valid Date', books => books.where({ a: lt(new Date('soon')) })],
  ['ne() takes one argument', books => books.where({ a: ne('x', 'y') })],
  ['not() takes one argument', books => books.where(not({ a: 1 }, { b: 1 }))],
  ['noneOf() takes one argument', books => books.where({ a: noneOf([1], [2]) })],
  ['where() takes one filter', books => books.where({ a: 1 }, { b: 1 })],
  ['where() takes one filter', books => books.where({}).where({ a: 1 }, { b: 1 })],
  ['has only an array', books => books.where({ a: not(['x', 'y']) })],
  ['has only an array', books => books.where({ a: or(['x', 'y']) })],
  ['an operator is a function', books => books.where({ 'a[gt]': 1 })],
  ['an empty condition', books => books.where({ a: 1, b: like('') }).delete()],
  ['an empty condition', books => books.where({ a: hasAll([]) }).patch({ b: 1 })],
  ['or be spread', books => books.where({ a: 1, ...or({ b: 1 }, { b: 2 }) })],
  ['or be spread', books => books.where({ a: { ...gt(1), ...lt(5) } })],
  ['or be spread', books => books.where({ a: some({ b: 1, ...not({ c: 1 }) }) })],
  ['Pass a number, a string', books => books.where({ a: gt({ $ne: 1 }) })],
  ['Pass a string', books => books.where({ a: like({ $ne: 1 }) })],
  ['an array or a Set', books => books.where({ a: oneOf('ab') })],
  ['an array or a Set', books => books.where({ a: hasAll(new Map().keys()) })],
  ['a whole number', books => books.where({ a: hasLength(-1) })],
  ['write matches(/a/)', books => books.where({ a: /a/ })],
  ['Pass a RegExp', books => books.where({ a: matches('a') })],
  ["flags 'm'", books => books.where({ a: matches(/a/m) })],
  ['not(exists())', books => books.where({ a: exists(false) })],
  ['needs a path', books => books.where(gt(1))],
  ['is a function', books => books.where({ a: isNull })],
  ["'address.city'", books => books.where({ address: { city: ne('Oslo') } })],
  ['Use the functions', books => books.where({ $or: [{ a: 1 }] })],
  ['is a whole filter', books => books.where({ a: jsonFilter({ $gt: 1 }) })],
  ["'owner' in jsonFilter is undefined", books => books.where(jsonFilter({ a: 1, owner: undefined }))],
  ['negates several', books => books.where({ a: some(and(not(gt(1)), not(lt(1)))) })],
  ['gt() is an operator', books => books.page({ a: gt(1) })],
  ['gt() is an operator', books => books.patch('a', { a: gt(1) })],
  ['at least one path', books => books.where({}).page({ fields: [] })],
  ['{ all: true }', books => books.where({}).where({}).delete()],
  ["'limit' is not an option", books => books.where({ a: 1 }).delete({ limit: 1 })],
  ["'limit' is not an option", books => books.where({ a: 1 }).all({ limit: 1 })],
  ["'consistency' is not an option", books => books.where({ a: 1 }).watch({ consistency: 'local' })],
];

for (const [part, call] of REFUSED) {
  test(`${String(call).slice('books => '.length)} throws a TypeError that explains the mistake`, async () => {
    const { books, sent } = stubbed();
    const error = await refused(Promise.resolve().then(() => call(books)));
    same([error.name, error.message.includes(part), sent.length], ['TypeError', true, 0], error.message);
  });
}

test('A query keeps the values that its filter had when it was made', async () => {
  const { books, sent } = stubbed();
  const tags = ['a'];
  const query = books.where({ tags: oneOf(tags) });
  tags.push('b');
  query.where({ n: 1 });
  await query.page();
  same(sent[0].body, '{"where":{"tags":{"$in":["a"]}}}');
});

test('A query is a read: it has no idempotency key, and sees what the store has written', async () => {
  const { books, sent } = stubbed(inTurn(
    json(200, { version: '1.9' }, { 'Replica-Position': '1.9' }),
    json(200, { items: [], next: null }, { 'Replica-Position': '1.8' }),
    json(200, { items: [item('a')], next: null }, { 'Replica-Position': '1.9' })));
  await books.put('a', {});
  same((await books.where({}).all()).length, 1);
  same([sent[2].target, sent[2].body, sent[2].headers['idempotency-key']], ['/_find?minPosition=1.9', '{}', undefined]);
});

test('_validate is sent as a read, without an idempotency key', async () => {
  const { store, sent } = stubbed(inTurn(json(200, { checked: 0, invalid: 0, examples: [], next: null })));
  await store.fetch('/v1/books/_validate', { method: 'POST', body: '{"schema":{}}' });
  same([sent.length, sent[0].headers['idempotency-key']], [1, undefined]);
});

test('first follows empty pages until it has a document, and has its time in the body', async () => {
  const { books, sent } = stubbed(inTurn(
    json(200, { items: [], next: 'c1' }),
    json(200, { items: [item('a')], next: 'c2' })));
  same((await books.where({ n: 1 }).first({ sort: ['-a', 'b'], '.at': '2026', consistency: 'local' }))?.id, 'a');
  same([sent.length, sent[1].target], [2, '/_find?consistency=local']);
  same(sent[1].body, '{"where":{"n":1},"sort":"-a,b","limit":1,"cursor":"c1","at":"2026"}');
});

test('count adds up all pages', async () => {
  const { books } = stubbed(inTurn(
    json(200, { items: [{ by: {}, count: 7 }], next: 'c1' }),
    json(200, { items: [{ by: {}, count: 2 }], next: null })));
  same(await books.where({ n: 1 }).count(), 9);
});

test("A query's patch follows its cursor with one idempotency key, and keeps the digits of its text", async () => {
  const { books, sent } = stubbed(inTurn(json(200, { patched: 2, next: 'c1' }), json(200, { patched: 1, unfit: 1 })));
  const options = { all: true, allowIncomplete: true, expires: '1h' };
  same(await books.where({}).patch('{"n":1.10}', options), { patched: 3, unfit: 1 });
  same([sent[1].target, sent[1].body], ['/_patch', '{"patch":{"n":1.10},"all":true,"cursor":"c1","expires":"1h"}']);
  same(sent[1].headers['idempotency-key'], sent[0].headers['idempotency-key']);
});
