// Subscriptions on real nodes. DotNet/Subscriptions has the same cases.
import { refused, same, sleep, until } from '../support/checks.mjs';
import { newCollection } from '../support/cluster.mjs';
import { gate, intercepted, withJournal } from '../support/journal.mjs';
import { json } from '../support/responses.mjs';
import { test } from '../support/test.mjs';

/** @import { SubscriptionFailure } from 'restreplicas' */

/**
 * Returns a handler that throws for one document.
 * @param {string} id
 */
function failAt(id) {
  return (/** @type {{ id: string }} */ change) => {
    if (change.id === id) {
      throw new RangeError('No.');
    }
  };
}

test('A new subscription gets all documents, and then each change in order', withJournal(async journal => {
  await journal.put(1, 'b', 'a');
  await journal.put(2, 'b');
  journal.subscribe();
  await journal.has('created a 1', 'created b 2');
  await journal.put(3, 'c', 'a');
  await journal.items.delete('b');
  await journal.has('created a 1', 'created b 2', 'created c 3', 'replaced a 3', 'deleted b');
}));

test('Changes during the listing are delivered once, on either side of the page', withJournal(async journal => {
  const ids = Array.from({ length: 105 }, (_, index) => `m${100 + index}`);
  await journal.put(1, ...ids);
  journal.subscribe(async ({ id, kind }) => {
    if (id === 'm110' && kind === 'created') {
      await journal.put(2, 'z', 'm204', 'm120', 'm100', 'a');
      await journal.items.delete('m203');
    }
  });
  const lines = ids.map(id => `created ${id} 1`);
  await journal.has(
    ...lines.slice(0, 100), 'replaced m120 2', 'replaced m100 2', 'created a 2',
    ...lines.slice(100, 103), 'created m204 2', 'created z 2');
}));

for (const erased of [[], ['c'], ['a']]) {
  test(`The next instance continues within a batch, with [${erased}] erased`, withJournal(async journal => {
    const first = journal.subscribe(failAt('d'));
    await journal.progress();
    const position = await journal.put(1, 'c', 'a', 'd', 'b');
    await until(() => first.error);
    await first.stop();
    same((await journal.progress()).value.entry, { position, lastId: 'a' });
    for (const id of erased) {
      await journal.items.delete(id);
      await journal.store.fetch(`${journal.items.path}/${id}/_versions`, { method: 'DELETE' });
    }

    journal.subscribe();
    await journal.has('created c 1', 'created a 1', 'created d 1', 'created b 1', ...erased.map(id => `deleted ${id}`));
  }));
}

test('Each document of an emptied collection is delivered as deleted', withJournal(async journal => {
  await journal.put(1, 'a', 'b');
  journal.subscribe();
  await journal.has('created a 1', 'created b 1');
  await journal.items.deleteWhere({}, { all: true });
  await journal.has('created a 1', 'created b 1', 'deleted a', 'deleted b');
  await journal.put(2, 'a');
  await journal.has('created a 1', 'created b 1', 'deleted a', 'deleted b', 'created a 2');
}));

test('The batch of an instance that has lost the lease is not applied', withJournal(async journal => {
  await journal.put(1, 'a');
  const [isHandling, mayReturn, mayContinue] = [gate(), gate(), gate()];
  const first = journal.subscribe((_, { batch }) => {
    batch.put(journal.items, 'late', {});
    isHandling.open();
    return mayReturn.opened;
  });
  await isHandling.opened;
  const second = journal.subscribe(() => mayContinue.opened);
  await journal.state.delete(`${journal.leaseName}.holder`);
  await until(() => second.isLeading);
  mayReturn.open();
  await until(() => !first.isLeading);
  mayContinue.open();
  await journal.has('created a 1');
  same([first.error, await journal.items.get('late')], [undefined, null]);
}));

test('A batch that arrives after its repetition is not applied', withJournal(async journal => {
  await journal.put(1, 'a');

  /** @type {(() => Promise<Response>)[]} */
  const late = [];
  const store = intercepted((request, send) => {
    if (!request.includes('replaced a 2') || late.length === 3) {
      return send();
    }

    late.push(send);
    return json(500, { type: 'internal-error', outcome: 'unknown' });
  });
  journal.subscribe(undefined, { store });
  await journal.has('created a 1');
  await journal.put(2, 'a');
  await journal.has('created a 1', 'replaced a 2');
  same((await late[0]()).status, 412);
}));

test('A position that one node refuses once is not lost', withJournal(async journal => {
  await journal.put(1, 'a');
  let polls = 0;
  const store = intercepted((request, send) => (
    request.includes('_changes') && ++polls === 1 ? json(410, { type: 'history-gone' }) : send()));
  journal.subscribe(undefined, { store });
  await until(() => polls > 1);
  await journal.put(1, 'b');
  await journal.has('created a 1', 'created b 1');
}));

test('A subscription that has lost its position handles nothing, and keeps the position', withJournal(async journal => {
  await journal.put(1, 'a');
  const lost = await journal.state.put(`${journal.leaseName}.position`, { position: '999.1' });
  const subscription = journal.subscribe();
  await until(() => subscription.error);

  const { message, cause } = Object(subscription.error);
  same([message.includes('allowReplay'), cause.problem], [true, 'history-gone'], message);
  same((await refused(subscription.getLag())).problem, 'history-gone');
  same([await journal.read(), (await journal.progress()).version], [[], lost.version]);

  await journal.state.put(lost.id, { position: await journal.store.getPosition() });
  await journal.put(1, 'b');
  await journal.has('created b 1');
}));

test('A subscription continues when a node has its lost position after all', withJournal(async journal => {
  await journal.state.put(`${journal.leaseName}.position`, { position: await journal.store.getPosition() });
  await journal.put(1, 'a');
  let isGone = true;
  const store = intercepted((request, send) => (
    isGone && request.includes('/_changes') ? json(410, { type: 'history-gone' }) : send()));
  const subscription = journal.subscribe(undefined, { store });
  await until(() => subscription.error);

  isGone = false;
  await journal.has('created a 1');
}));

test('With allowReplay, a lost position starts a marked replay, which an instance without the option completes',
  withJournal(async journal => {
    await journal.put(1, 'a', 'b');
    await journal.state.put(`${journal.leaseName}.position`, { position: '0.1' });
    const store = intercepted((request, send) => (
      request.includes('since=0.1&') ? json(410, { type: 'history-gone' }) : send()));
    const first = journal.subscribe(failAt('b'), { store, allowReplay: true });
    await until(() => first.error);
    await first.stop();
    const { lastId, replay } = (await journal.progress()).value.listing;
    same([lastId, replay], ['a', true]);
    journal.subscribe();
    await journal.has('replayed a 1', 'replayed b 1');
    await journal.put(2, 'a');
    await journal.has('replayed a 1', 'replayed b 1', 'replaced a 2');
  }));

test("A quiet collection's position advances with the log, but not by its own writes", withJournal(async journal => {
  let polls = 0;
  let isLogQuiet = true;
  const store = intercepted(async (request, send) => {
    if (!request.includes('_changes')) {
      return send();
    }

    // The log ends with the subscription's own write, or is far ahead.
    await sleep(10);
    polls++;
    const next = isLogQuiet ? (await journal.progress()).version : await journal.store.getPosition();
    return json(200, { events: [], next });
  });
  journal.subscribe(undefined, { store });
  await until(() => polls > 3);
  const { version } = await journal.progress();
  const pollsBefore = polls;
  await until(() => polls > pollsBefore + 3);
  same((await journal.progress()).version, version);

  const elsewhere = newCollection(journal.store);
  for (let n = 0; n < 12; n++) {
    await elsewhere.put('a', { n });
  }

  isLogQuiet = false;
  await until(async () => (await journal.progress()).version !== version);
}));

test('A handler that throws is repeated, and reported until it succeeds', withJournal(async journal => {
  await journal.put(1, 'a', 'b');

  /** @type {SubscriptionFailure[]} */
  const errors = [];
  const subscription = journal.subscribe(change => errors.length < 2 && failAt('a')(change), {
    onError: error => errors.push(error),
  });
  await journal.has('created a 1', 'created b 1');
  const message = `The subscription 'journal' to '${journal.items.name}' has failed at the document 'a', and tries `
    + 'again: No.';
  same(errors.map(error => [error.id, error.message]), [['a', message], ['a', message]]);
  same([errors[0].cause instanceof RangeError, subscription.error], [true, undefined]);
}));

test('A handler cannot send its batch without the position', withJournal(async journal => {
  await journal.put(1, 'a');
  const subscription = journal.subscribe((_, { batch }) => batch.put(journal.items, 'b', {}).execute());
  await until(() => subscription.error);
  same([subscription.error?.cause instanceof TypeError, await journal.items.get('b')], [true, null]);
}));

test('A change comes again if the subscription was stopped during its handler', withJournal(async journal => {
  await journal.put(1, 'a', 'b');
  const stopping = new AbortController();
  const subscription = journal.items.subscribe('journal', () => stopping.abort(), { signal: stopping.signal });
  await until(() => stopping.signal.aborted);
  await subscription.stop();
  same(await journal.state.get(`${journal.leaseName}.holder`), null);

  journal.subscribe();
  await journal.has('created a 1', 'created b 1');
}));

test('A stop waits for a batch that is under way', withJournal(async journal => {
  await journal.put(1, 'a', 'b');
  const stopping = new AbortController();
  const store = intercepted((request, send) => {
    if (request.includes('created a 1')) {
      stopping.abort();
    }

    return send();
  });
  const subscription = journal.subscribe(undefined, { store, signal: stopping.signal });
  await until(() => stopping.signal.aborted);
  await subscription.stop();
  same(await journal.read(), ['created a 1']);
}));

test('A write to the batch throws once the handler has returned', withJournal(async journal => {
  await journal.put(1, 'a');

  /** @type {import('restreplicas').SubscriptionContext[]} */
  const contexts = [];
  journal.subscribe((_, context) => contexts.push(context));
  await journal.has('created a 1');
  const error = await refused((async () => contexts[0].batch.put('journals', 'late', {}))());
  same([error.name, error.message.includes('has returned already')], ['TypeError', true]);
}));

test('Wrong arguments of subscribe throw a TypeError', withJournal(async ({ items }) => {
  /** @type {[any, any, any?][]} */
  const calls = [
    ['a b', sleep], ['a'.repeat(119 - items.name.length), sleep], ['a', undefined],
    ['a', sleep, { collection: items.name }], ['a', sleep, { ttl: 1e9 }], ['a', sleep, { since: '0' }],
  ];
  for (const call of calls) {
    same((await refused((async () => items.subscribe(...call))())).name, 'TypeError', `${call}`);
  }
}));
