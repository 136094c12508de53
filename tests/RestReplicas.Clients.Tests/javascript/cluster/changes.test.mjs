// The change feed with filters and previous content, on real nodes.
import { refused, same } from '../support/checks.mjs';
import { connect, newCollection } from '../support/cluster.mjs';
import { client } from '../support/environment.mjs';
import { test } from '../support/test.mjs';

test("A query's changes say whether they matched, and can have their previous content", async () => {
  const store = connect();
  const orders = newCollection(store);
  const since = await store.getPosition();
  await store.batch().put(orders, 'a', { status: 'open' }).put(orders, 'b', { status: 'open' }).execute();
  await store.batch().put(orders, 'a', { status: 'paid & "done"' }).delete(orders, 'b').execute();
  await store.batch().delete(orders, 'a').put(orders, 'c', { status: 'open' }).execute();

  const feed = orders.where({ status: 'paid & "done"' }).changes({ since, includePrevious: true });
  const seen = [await feed.next(), await feed.next()];
  await feed.return();

  same(seen.map(({ value }) => [value?.id, value?.kind, value?.matched, value?.previous]), [
    ['a', 'replaced', { before: false, after: true }, { status: 'open' }],
    ['a', 'deleted', { before: true, after: false }, { status: 'paid & "done"' }],
  ]);
});

test('A feed refuses a filter that no URL can hold', async () => {
  const values = Array.from({ length: 2_000 }, (_, n) => `value ${n}`);
  const follow = async () => newCollection().where({ status: client.oneOf(values) }).changes();
  same((await refused(follow())).name, 'TypeError');
});
