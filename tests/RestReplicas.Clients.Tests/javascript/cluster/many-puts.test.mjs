// putMany on real nodes.
import { refused, same } from '../support/checks.mjs';
import { connect, newCollection } from '../support/cluster.mjs';
import { test } from '../support/test.mjs';

/**
 * @param {number} count
 * @param {(n: number) => any} create
 * @returns {AsyncGenerator<[number, any]>}
 */
async function* numbered(count, create) {
  for (let n = 0; n < count; n++) {
    yield [n, create(n)];
  }
}

test('putMany stores more documents and more bytes than a batch takes, and the later of two with one id', async () => {
  const items = newCollection(connect());
  same(await items.putMany(numbered(2_500, n => ({ n }))), 2_500);
  same(await items.putMany(numbered(12, n => ({ n, text: 'é'.repeat(250_000) }))), 12);
  same(await items.putMany([['a', { n: 1 }], ['a', { n: 2 }]]), 2);
  same(await items.putMany(new Map()), 0);
  same(await items.where({}).count(), 2_501);
  same((await items.getMany([11, 2_499, 'a'])).map(({ value }) => value.n), [11, 2_499, 2]);
});

test('putMany says how far it came, and which document was refused', async () => {
  const items = newCollection(connect());
  await items.putIndex('n', { paths: ['n'], unique: true });
  const error = await refused(items.putMany(numbered(1_500, n => ({ n: n % 1_200 }))));
  same([error.stored, error.id, error.problem, error.outcome], [1_000, '1200', 'not-unique', 'applied']);
  same(await items.where({}).count(), 1_000);

  const ofEntry = await refused(items.putMany(Object([{ n: 1 }])));
  same([ofEntry.stored, ofEntry.outcome, Object(ofEntry.cause).name], [0, 'notApplied', 'TypeError']);
  same((await refused(items.putMany(Object({ a: {} })))).name, 'TypeError');
});
