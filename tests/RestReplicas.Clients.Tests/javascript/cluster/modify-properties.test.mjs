// Generated updates, compared with the same changes in memory. SEED chooses other ones.
import { same } from '../support/checks.mjs';
import { connect, newCollection } from '../support/cluster.mjs';
import { client, SEED } from '../support/environment.mjs';
import { generator, pick } from '../support/random.mjs';
import { test } from '../support/test.mjs';

/** @import { Random } from '../support/random.mjs' */
/** @typedef {[update: unknown, inMemory: (stored: any) => unknown]} Change undefined stands for a missing field */

const { addToSet, and, gt, inc, lt, max, min, ne, not, oneOf, or, pull, pullWhere, push, renameFrom, unset } = client;

const VALUES = [null, 0, 1, '1', 'tea', true, {}, [], [1], { n: 1 }, { m: 2, n: 1 }, { $gt: 0 }, { $each: [1] }];
const NUMBERS = [-2, 0, 0.5, 1, 3];
const LINES = NUMBERS.flatMap(n => [{ n, sku: 'tea' }, { n, sku: 'cup' }]);

/** @type {(one: unknown, other: unknown) => boolean} */
const equal = (one, other) => JSON.stringify(one) === JSON.stringify(other);

/** @type {(isRemoved: (element: any) => boolean) => Change[1]} */
const without = isRemoved => stored => stored?.filter((/** @type {unknown} */ element) => !isRemoved(element));

/** @type {(random: Random, choices: unknown[]) => unknown[]} */
const listOf = (random, choices) => Array.from({ length: random(6) }, () => pick(random, choices));

/**
 * Returns a stored value, and the changes that fit it.
 * @param {Random} random
 * @returns {[unknown, Change[]]}
 */
function generateField(random) {
  const n = pick(random, NUMBERS);
  const value = pick(random, VALUES);
  return pick(random, /** @type {[unknown, Change[]][]} */ ([
    [pick(random, VALUES), [[value, () => value], [unset(), () => undefined], [undefined, stored => stored]]],
    [pick(random, NUMBERS), [
      [inc(n), (stored = 0) => stored + n],
      [min(n), (stored = n) => Math.min(stored, n)],
      [max(n), (stored = n) => Math.max(stored, n)],
    ]],
    [listOf(random, VALUES), [
      [push(value, n), (stored = []) => [...stored, value, n]],
      [addToSet(value, value), (stored = []) => stored.some(equal.bind(null, value)) ? stored : [...stored, value]],
      [pull(value), without(each => equal(each, value))],
    ]],
    [listOf(random, NUMBERS), [
      [pullWhere(and(gt(-2), lt(n))), without(each => each > -2 && each < n)],
      [pullWhere(and(ne(0), ne(n))), without(each => each !== 0 && each !== n)],
      [pullWhere(not(gt(n))), without(each => each <= n)],
      [pullWhere(oneOf([n, 1])), without(each => each === n || each === 1)],
      [pullWhere(or()), without(() => false)],
    ]],
    [listOf(random, LINES), [
      [pullWhere({ sku: 'tea', n: gt(n) }), without(line => line.sku === 'tea' && line.n > n)],
      [pullWhere(or({ n }, not({ sku: 'tea' }))), without(line => line.n === n || line.sku !== 'tea')],
    ]],
  ]));
}

/**
 * @param {any} document
 * @param {string[]} names
 * @param {unknown} value undefined removes the field, and creates no parents
 */
function assign(document, [name, ...below], value) {
  if (below.length === 0) {
    document[name] = value;
  } else if (document[name] || value !== undefined) {
    document[name] ??= {};
    assign(document[name], below, value);
  }
}

/** @param {Random} random */
function generateCase(random) {
  const former = pick(random, [undefined, null, 'old']);
  const current = pick(random, [undefined, 'new']);
  const stored = { former, current };
  const expected = { current: former === undefined ? current : former };

  /** @type {Record<string, unknown>} */
  const update = { current: renameFrom('former') };
  for (const path of ['a', '$type', 'b.c', 'b.d', 'e.f.g']) {
    const [value, changes] = generateField(random);
    const before = random(3) === 0 ? undefined : value; // a document of an older type lacks the field
    const [operator, inMemory] = pick(random, changes);
    update[path] = operator;
    assign(stored, path.split('.'), before);
    assign(expected, path.split('.'), before);
    assign(expected, path.split('.'), inMemory(before));
  }

  return { stored, update, expected };
}

/** @type {(value: any) => unknown} */
const sorted = value => value?.constructor === Object
  ? Object.fromEntries(Object.keys(value).sort().map(name => [name, sorted(value[name])]))
  : value;

test('A generated update gives the document that the same change gives in memory, through every call', async () => {
  const random = generator(SEED);
  const cases = Array.from({ length: 400 }, () => generateCase(random));
  const store = connect();
  const documents = newCollection(store);
  await cases.reduce((batch, { stored }, id) => batch.put(documents, id, stored), store.batch()).execute();

  const batch = store.typedBatch();
  for (const [id, { update }] of cases.entries()) {
    const query = documents.where({ '.id': String(id) });
    const calls = [() => documents.modify(id, update), () => query.modifyFirst(update), () => query.modify(update)];
    if (id < 30) {
      await calls[id % calls.length]();
    } else {
      batch.modify(documents, id, update);
    }
  }

  await batch.execute();
  const results = await documents.getMany(cases.keys());
  for (const [id, { stored, expected }] of cases.entries()) {
    same(sorted(results[id].value), sorted(expected), `SEED=${SEED}, case ${id}: ${JSON.stringify(stored)}`);
  }
});
