// Which writes a feed or a watch shows when it begins.
import { same, until } from '../support/checks.mjs';
import { connect, newCollection } from '../support/cluster.mjs';
import { gate, intercepted } from '../support/journal.mjs';
import { test } from '../support/test.mjs';

test('A feed without since begins at its first request, and not at the call', async () => {
  const following = gate();
  const store = intercepted((request, send) => {
    if (request.includes('since=')) {
      following.open();
    }

    return send();
  });
  const items = newCollection(store);
  const [plain, positioned] = [items.changes(), items.changes({ since: await store.getPosition() })];
  await items.put('early', {});
  const first = plain.next();
  await following.opened;
  await items.put('late', {});
  const ids = [(await first).value?.id, (await positioned.next()).value?.id];
  await Promise.all([plain.return(), positioned.return()]);
  same(ids, ['late', 'early']);
});

test('A new watch does not go back to the page of a slow query of an equal watch', async () => {
  const [held, released] = [gate(), gate()];
  let feedIndex = 0;
  let staleResponses = 0;
  const store = connect({
    /** @type {typeof fetch} */
    fetch: async (url, options) => {
      feedIndex = Number(/since=\d+\.(\d+)/.exec(String(url))?.[1] ?? feedIndex);
      const response = await fetch(url, options);
      const isStale = String(url).includes('_find') && (await response.clone().text()).includes('"n":2');

      // Only the first is held: a follower that lags gives the new watch the same page, and is then asked again.
      if (isStale && ++staleResponses === 1) {
        held.open();
        await released.opened;
      }

      return response;
    },
    nodeTimeout: 60_000,
  });
  const items = newCollection(store);
  const [older, newer] = [items.where({}).watch(), items.where({}).watch()];
  await items.put('a', { n: 1 });
  await older.next();
  await items.put('a', { n: 2 });
  const slow = older.next();
  await held.opened;

  await items.put('a', { n: 3 });
  const first = await newer.next();
  const second = newer.next();
  const { version } = await items.put('a', { n: 4 });
  await until(() => feedIndex >= Number(version.split('.')[1]));
  released.open();
  const shown = [first, await second].map(({ value }) => value?.items[0].value.n);
  await slow;
  await Promise.all([older.return(), newer.return()]);
  same(shown, [3, 4]);
});
