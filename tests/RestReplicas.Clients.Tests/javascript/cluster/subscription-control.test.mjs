// How a program skips changes, waits for a subscription, and stops it. DotNet/Subscriptions has the same cases.
import { refused, same, sleep, until } from '../support/checks.mjs';
import { connect, newCollection } from '../support/cluster.mjs';
import { gate, intercepted, LONG_TTL, withJournal } from '../support/journal.mjs';
import { json } from '../support/responses.mjs';
import { test } from '../support/test.mjs';

/** @import { SubscriptionFailure } from 'restreplicas' */

/** @param {number} attempts */
function skipAt(attempts) {
  /** @type {string[]} */
  const errors = [];

  /** @param {SubscriptionFailure} error */
  async function onError(error) {
    await sleep(1);
    errors.push(`${error.id} ${error.change?.value.n} ${error.attempts} ${error.canSkip}`);
    if (error.attempts >= attempts) {
      error.skip();
    }

    return 'skip'; // a result has no meaning
  }

  return { errors, onError };
}

/** Returns a handler that waits at the document 'b', until it is released or aborted. */
function holdB() {
  const [entered, released] = [gate(), gate()];

  /** @type {(change: { id: string }, context: { signal: AbortSignal }) => Promise<void>} */
  const handler = async ({ id }, { signal }) => {
    if (id === 'b') {
      signal.addEventListener('abort', released.open);
      entered.open();
      await released.opened;
    }
  };
  return { handler, entered: entered.opened, release: released.open };
}

test('onError skips the patch of a deleted document, and gets the attempts', withJournal(async journal => {
  const { errors, onError } = skipAt(2);
  journal.subscribe(({ id }, { batch }) => id === 'a' && batch.patch(journal.items, 'deleted', { n: 0 }), { onError });
  await journal.progress();
  await journal.put(1, 'a', 'b');
  await journal.put(2, 'a', 'c');
  await journal.has('created b 1', 'created c 2');
  same(errors, ['a 1 1 true', 'a 1 2 true', 'a 2 1 true', 'a 2 2 true']);
}));

for (const [status, outcome] of /** @type {const} */ ([[500, 'unknown'], [500, 'none'], [403, 'none']])) {
  test(`A ${status} with the outcome ${outcome} is neither counted nor skipped`, withJournal(async journal => {
    await journal.put(1, 'a', 'b');
    const { errors, onError } = skipAt(0);
    const store = intercepted((request, send) => (
      request.includes('created a 1') && errors.length === 0 ? json(status, { type: 'failure', outcome }) : send()));
    journal.subscribe(undefined, { store, onError });
    await journal.has('created a 1', 'created b 1');
    same(errors, ['a 1 0 false']);
  }));
}

test('An instance that does not lead knows the lag, and waits for any position', withJournal(async journal => {
  const { handler, entered, release } = holdB();
  journal.subscribe(handler);
  await journal.progress();
  const store = connect();
  const standby = journal.subscribe(undefined, { store });
  const handled = await journal.put(1, 'z');
  await journal.put(1, 'a', 'b', 'c');
  const elsewhere = await store.batch().put(newCollection(store), 'a', {}).execute();
  await entered;

  await standby.waitFor(handled);
  const late = await refused(standby.waitFor(elsewhere, { timeout: 200 }));
  const { changes, age } = await standby.getLag();
  same([late.message.includes(`has not reached ${elsewhere}`), changes, age > 0], [true, 2, true]);

  release();
  await standby.waitFor(elsewhere);
  same(await journal.read(store), ['created z 1', 'created a 1', 'created b 1', 'created c 1']);
  same(await standby.getLag(), { changes: 0, age: 0, isListing: false, isCaughtUp: true });
  same([standby.isLeading, (await refused(standby.waitFor('now'))).name], [false, 'TypeError']);
}));

test('A handler that hangs is an error until it returns, and is not skipped', withJournal(async journal => {
  await journal.put(1, 'b');
  const { handler, release } = holdB();
  const { errors, onError } = skipAt(0);
  const subscription = journal.subscribe(handler, { onError, slowHandlerTime: 10 });
  await until(() => errors.length > 0);
  same([subscription.error?.id, errors], ['b', ['b 1 0 false']]);
  release();
  await journal.has('created b 1');
  await until(() => !subscription.error);
}));

test('A stop commits the running handler, and begins no other change', withJournal(async journal => {
  await journal.put(1, 'a', 'b', 'c');
  const { handler, entered, release } = holdB();
  const subscription = journal.subscribe(handler, { stopTimeout: LONG_TTL });
  await entered;
  const stopped = subscription.stop();
  release();
  await stopped;
  same([await journal.read(), (await subscription.getLag()).isListing], [['created a 1', 'created b 1'], true]);
}));

test('A stop does not commit a handler that it had to abort', withJournal(async journal => {
  await journal.put(1, 'a', 'b');
  const { handler, entered } = holdB();
  const subscription = journal.subscribe(handler, { stopTimeout: 10 });
  await entered;
  await subscription.stop();
  same(await journal.read(), ['created a 1']);
}));

test('A stop that the handler awaits ends, and the next instance gets the change', withJournal(async journal => {
  await journal.put(1, 'a');
  const stopped = gate();
  const subscription = journal.subscribe(async () => {
    await subscription.stop();
    stopped.open();
  }, { stopTimeout: 10 });
  await stopped.opened;
  await until(() => !subscription.isLeading);
  same(await journal.read(), []);
  journal.subscribe();
  await journal.has('created a 1');
}));

test('A stop in onError does not wait for itself', async () => {
  const items = newCollection();
  await items.put('a', {});
  let hasStopped = false;
  const subscription = items.subscribe('failing', () => Promise.reject(new Error('fatal')), {
    stopTimeout: 3_600_000,
    async onError() {
      const start = performance.now();
      await subscription.stop();
      hasStopped = performance.now() - start < 29_000; // after 30 seconds, nothing waits for onError anyway
    },
  });
  await until(() => hasStopped);
});
