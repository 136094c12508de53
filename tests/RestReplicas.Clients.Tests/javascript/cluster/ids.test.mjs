// Ids with @ : | + = and ', and feeds that select by ids.
import { refused, same } from '../support/checks.mjs';
import { connect, newCollection } from '../support/cluster.mjs';
import { test } from '../support/test.mjs';

const IDS = ['+49', '49', '=1+1', 'acme:42', "o'hara@example.org", 'auth0|123'];

test('Each call keeps an extended id, and a feed selects by it', async () => {
  const store = connect();
  const items = newCollection(store);
  const since = await store.getPosition();
  for (const id of IDS) {
    await items.add(id, { own: id });
    same((await items.get(id))?.value, { own: id });
  }

  same((await items.getMany(IDS)).map(({ id }) => id), IDS);
  same(await items.delete('+49'), true);
  const [ofId, ofPrefix] = [items.changes({ since, id: '+49' }), store.changes({ since, idPrefix: "o'hara@" })];
  const seen = [await ofId.next(), await ofId.next(), await ofPrefix.next()];
  await Promise.all([ofId.return(), ofPrefix.return()]);
  same(seen.map(({ value }) => `${value?.kind} ${value?.id}`), ['created +49', 'deleted +49', `created ${IDS[4]}`]);
});

test("A feed refuses an undefined prefix, which would select everybody's changes", async () => {
  const follow = async () => connect().changes({ idPrefix: undefined });
  same((await refused(follow())).name, 'TypeError');
});
