// The client beside a program's own fetch, proxies and callbacks.
import { refused, same } from '../support/checks.mjs';
import { json } from '../support/responses.mjs';
import { agree, inTurn, STORED, stubbed } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';

/** @import { Sent } from '../support/stubs.mjs' */

/** Next.js throws such an error from its fetch, and expects to catch it again. */
const BAILOUT = Object.assign(new Error('Dynamic server usage'), { digest: 'DYNAMIC_SERVER_USAGE' });

/**
 * Wraps an object, and every object that is read from it, as Vue's reactive() does.
 * @template {object} T
 * @param {T} target
 * @returns {T}
 */
function reactive(target) {
  return new Proxy(target, {
    get(object, name, receiver) {
      const value = Reflect.get(object, name, receiver);
      return Object.prototype.toString.call(value) === '[object Object]' ? reactive(Object(value)) : value;
    },
  });
}

test("An error of the program's own fetch reaches the caller unchanged, and the request is not repeated", async () => {
  const { books, sent } = stubbed(inTurn(BAILOUT, BAILOUT));
  same([await refused(books.get('a')) === BAILOUT, await refused(books.put('a', {})) === BAILOUT], [true, true]);
  same(sent.length, 2);
});

test("If the program's own fetch throws after a reset, the write's outcome is unknown", async () => {
  const { books, sent } = stubbed(inTurn(new TypeError('reset'), BAILOUT));
  const error = await refused(books.put('a', {}));
  same([error.outcome, error.cause === BAILOUT, sent.length], ['unknown', true, 2]);
});

test('Stores, collections, batches and leases work inside a Proxy, as Vue wraps them', async () => {
  /** @param {Sent} sent */
  const respond = sent => sent.url.pathname.endsWith('.holder') ? json(404, { type: 'not-found' }) : agree(sent);
  const { store, books } = reactive(stubbed(respond));
  same((await books.update('a', book => ({ ...book, price: 1 }))).value, { ...STORED, price: 1 });
  await books.put('a', reactive(STORED));
  const lease = reactive(await store.lease('report'));
  await reactive(store.batch()).fence(lease).delete(books, 'a').execute();
  await lease.release();
});

test('A method works after it was destructured from its collection', async () => {
  const { get } = reactive(stubbed()).store.collection('books');
  same((await get('a'))?.value, STORED);
});

test('An onHint callback that throws is logged, and does not fail the call', async () => {
  const failure = new Error('No hints, please.');
  const onHint = () => {
    throw failure;
  };
  const { books } = stubbed(() => json(201, { version: '1.1', hint: 'Odd.' }), { onHint });
  const { error } = console;

  /** @type {unknown[]} */
  const logged = [];
  console.error = (_, cause) => logged.push(cause);
  try {
    same([await books.putSchema({}), logged[0] === failure], [{ version: '1.1', hint: 'Odd.' }, true]);
  } finally {
    console.error = error;
  }
});
