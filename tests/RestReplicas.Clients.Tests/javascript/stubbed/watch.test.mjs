// Live lists, against a feed that the test controls.
import { refused, same, sleep, until } from '../support/checks.mjs';
import { forbidden, item, json } from '../support/responses.mjs';
import { neverAnswer, stubbed } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';

/** @import { Sent } from '../support/stubs.mjs' */

/** Returns a collection whose feed waits until the test answers it. */
function watchable() {
  const state = { ids: ['a'], position: '1.1', finds: 0 };

  /** @type {{ sent: Sent, answer: (response: Response) => void }[]} */
  const polls = [];
  const { books, store } = stubbed(sent => {
    if (sent.method === 'POST') {
      state.finds++;
      return json(200, { items: state.ids.map(item), next: null });
    }

    if (!sent.url.searchParams.has('since')) {
      return json(200, { events: [], next: state.position });
    }

    return Promise.race([neverAnswer(sent), new Promise(answer => polls.push({ sent, answer }))]);
  });

  /** @param {number} number from 1 */
  async function poll(number) {
    await until(() => polls.length >= number);
    return polls[number - 1];
  }

  return { books, store, state, polls, poll };
}

/** @param {string} position */
function changeAt(position, more = false) {
  return json(200, { events: [{ position, changes: [{ id: 'a' }] }], next: position, more });
}

/** @param {AsyncGenerator<import('restreplicas').Page<unknown>, void>} pages */
async function nextIds(pages) {
  return (await pages.next()).value?.items.map(({ id }) => id).join(' ');
}

test('watch asks again after each change, and returns only pages that differ', async () => {
  const { books, state, poll } = watchable();
  const pages = books.where({}).watch();
  same(await nextIds(pages), 'a');
  const next = nextIds(pages);
  const first = await poll(1);
  const findsBefore = state.finds;
  first.answer(changeAt('1.2'));
  await until(() => state.finds > findsBefore);

  state.ids = ['a', 'b'];
  (await poll(2)).answer(changeAt('1.3'));
  same([await next, first.sent.target], ['a b', '/_changes?since=1.1&limit=1&wait=5000']);
  await pages.return();
});

/** @type {Record<string, () => Response>} */
const SKIPS = {
  'the log does not go back to its position': () => json(410, { type: 'history-gone' }),
  'its position was lost': () => json(409, { type: 'write-lost' }),
  'more changes are waiting': () => changeAt('1.2', true),
};

for (const [reason, response] of Object.entries(SKIPS)) {
  test(`watch continues from the present if ${reason}`, async () => {
    const { books, state, poll } = watchable();
    const pages = books.where({}).watch();
    await nextIds(pages);
    const next = nextIds(pages);
    const first = await poll(1);
    Object.assign(state, { ids: ['b'], position: '9.9' });
    first.answer(response());
    same([await next, (await poll(2)).sent.url.searchParams.get('since')], ['b', '9.9']);
    await pages.return();
  });
}

test('watch takes the emptying of its collection for a change', async () => {
  const { books, state, poll } = watchable();
  const first = books.where({}).watch();
  await nextIds(first);
  const waiting = await poll(1);
  const pages = books.where({}).watch(); // joins a running feed, so only that feed can wake it
  await nextIds(pages);
  state.ids = [];
  waiting.answer(json(200, { events: [], emptied: ['books'], next: '1.2' }));
  same(await nextIds(pages), '');
  await Promise.all([first.return(), pages.return()]);
});

test('The watches of a collection share one feed, which ends with the last of them', async () => {
  const { store, state, polls, poll } = watchable();
  const watches = [1, 2, 3].map(n => store.collection('books').where({ n }).watch());
  await Promise.all(watches.map(nextIds));
  const { sent, answer } = await poll(1);
  await watches[0].return();
  same([polls.length, sent.signal.aborted], [1, false]);

  state.ids = ['b'];
  answer(changeAt('1.2'));
  same(await Promise.all(watches.map(nextIds)), [undefined, 'b', 'b']);
  const last = await poll(2);
  await Promise.all(watches.map(watch => watch.return()));
  same([polls.length, last.sent.signal.aborted], [2, true]);
});

for (const staleness of ['12.5', 'unknown']) {
  test(`watch leaves a node that still answers, but with the staleness ${staleness}`, async () => {
    const { books } = stubbed(async ({ method, url }) => {
      const isCutOff = url.host === 'n1';
      if (method === 'POST') {
        return json(200, { items: [item(isCutOff ? 'old' : 'new')], next: null });
      }

      await sleep(10);
      return isCutOff ? json(200, { events: [], next: '1.1' }, { 'Replica-Staleness': staleness }) : changeAt('2.2');
    }, { servers: ['http://n1', 'http://n2'] });
    const pages = books.where({}).watch();
    same([await nextIds(pages), await nextIds(pages)], ['old', 'new']);
    await pages.return();
  });
}

test('A watch asks at most five times a second, however fast its collection changes', async () => {
  let version = 0;
  const { books } = stubbed(({ method }) => (
    method === 'POST' ? json(200, { items: [item(`${++version}`)], next: null }) : changeAt('1.2')));
  const startedAt = performance.now();
  for await (const { items } of books.where({}).watch()) {
    if (items[0].id === '4') {
      break;
    }
  }

  same(performance.now() - startedAt >= 590, true);
});

test('return() ends a watch that waits, and a signal ends it with an AbortError', async () => {
  const { books, poll } = watchable();
  const controller = new AbortController();
  const watches = [books.where({}).watch(), books.where({}).watch({ signal: controller.signal })];
  await Promise.all(watches.map(nextIds));
  const [ended, aborted] = [watches[0].next(), refused(watches[1].next())];
  const { sent } = await poll(1);
  await watches[0].return();
  controller.abort();
  same([(await ended).done, (await aborted).name, sent.signal.aborted], [true, 'AbortError', true]);
});

test('A refusal of the feed ends its watches, and a new watch starts another feed', async () => {
  const { books, poll } = watchable();
  const watches = [books.where({}).watch(), books.where({}).watch()];
  await Promise.all(watches.map(nextIds));
  (await poll(1)).answer(forbidden());
  for (const watch of watches) {
    same((await refused(watch.next())).problem, 'key-refused');
  }

  const pages = books.where({}).watch();
  await nextIds(pages);
  await poll(2);
  await pages.return();
});

test('The timeout of a watch bounds its first page, but not an outage after it', async () => {
  let failures = Infinity;
  let id = 'a';
  const { books } = stubbed(({ method }) => {
    if (method !== 'POST') {
      return changeAt('1.2');
    }

    return failures-- > 0 ? json(503, { type: 'no-leader' }) : json(200, { items: [item(id)], next: null });
  });
  same((await refused(books.where({}).watch({ timeout: 50 }).next())).name, 'ReplicaStoreError');

  failures = 0;
  const pages = books.where({}).watch({ timeout: 50 });
  await nextIds(pages);
  [failures, id] = [3, 'b'];
  same(await nextIds(pages), 'b');
  await pages.return();
});

test('50 equal watches make one query for each change, and each gets a page of its own', async () => {
  const { books, state, poll } = watchable();
  const other = books.where({ n: 2 }).watch();
  await nextIds(other);
  const waiting = await poll(1);
  state.finds = 0;
  const watches = Array.from({ length: 50 }, () => books.where({ n: 1 }).watch({ limit: 5 }));
  await Promise.all(watches.map(nextIds));
  same(state.finds, 1);

  const [first, slow, ...rest] = watches;
  await first.return();
  state.ids = ['b'];
  waiting.answer(changeAt('1.2'));
  const results = await Promise.all(rest.map(watch => watch.next()));
  same(results.map(({ value }) => value?.items.pop()?.id), rest.map(() => 'b'));
  same([await nextIds(slow), state.finds], ['b', 2]);
  await Promise.all([other, ...watches].map(watch => watch.return()));
});

test('Watches share no query if their filters or options differ, and a later one reads its first page', async () => {
  const { books, state } = watchable();
  const query = books.where({ n: 1 });
  const watches = [query.watch(), query.watch({ limit: 1 }), books.where({ n: 2 }).watch()];
  await Promise.all(watches.map(nextIds));
  state.ids = ['b'];
  const later = query.watch();
  same([await nextIds(later), state.finds], ['b', 4]);
  await Promise.all([later, ...watches].map(watch => watch.return()));
});

/** @type {Record<string, () => Response>} */
const OUTAGES = {
  'no node serves it': () => json(503, { type: 'no-leader' }),
  'its node is cut off': () => json(200, { events: [], next: '1.1' }, { 'Replica-Staleness': 'unknown' }),
};

for (const [reason, response] of Object.entries(OUTAGES)) {
  test(`A watch has the status reconnecting while ${reason}`, async () => {
    const { books, poll } = watchable();

    /** @type {string[]} */
    const statuses = [];
    const watch = books.where({}).watch({ onStatus: status => statuses.push(status) });
    same(watch.status, 'connecting');
    await nextIds(watch);
    (await poll(1)).answer(response());
    (await poll(2)).answer(response());
    const waiting = await poll(3);
    same(watch.status, 'reconnecting');

    waiting.answer(json(200, { events: [], next: '1.1' }));
    await poll(4);
    await watch.return();
    same(statuses, ['live', 'reconnecting', 'live', 'ended']);
  });
}
