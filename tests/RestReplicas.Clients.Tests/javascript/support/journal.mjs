// What the tests of subscriptions share.
import { same, until } from './checks.mjs';
import { connect, newCollection } from './cluster.mjs';

/** @import { FeedChange, ReplicaStore, Subscription, SubscriptionContext, SubscriptionOptions } from 'restreplicas' */

/** Longer than any test takes, so that no lease expires by chance. */
export const LONG_TTL = 600_000;

/**
 * A new collection, and a handler that appends each change to a journal in its batch. So the journal shows which
 * effects have happened, how often, and in which order.
 */
export class Journal {
  store = connect();
  items = newCollection(this.store);
  state = this.store.collection('subscription-state');
  leaseName = `${this.items.name}.journal`;

  /** @type {Subscription[]} */
  #subscriptions = [];

  /**
   * @param {(change: FeedChange<any>, context: SubscriptionContext) => unknown} [before] runs before the change is
   * added to the journal
   * @param {SubscriptionOptions & { store?: ReplicaStore }} [options]
   */
  subscribe(before, { store = this.store, ...options } = {}) {
    const subscription = store.collection(this.items.name).subscribe('journal', async (change, context) => {
      await before?.(change, context);
      const line = `${context.isReplay ? 'replayed' : change.kind} ${change.id} ${change.value?.n ?? ''}`.trim();
      context.batch.put('journals', this.items.name, { lines: [...await this.read(store), line] });
    }, { ttl: LONG_TTL, onError: () => {}, ...options });
    this.#subscriptions.push(subscription);
    return subscription;
  }

  /**
   * @param {ReplicaStore} [store] the store whose session must have the lines. Without one, the read is linearizable,
   * because another store may have written them
   * @returns {Promise<string[]>}
   */
  async read(store) {
    const journals = (store ?? this.store).collection('journals');
    const journal = await journals.get(this.items.name, store ? {} : { consistency: 'linearizable' });
    return journal?.value.lines ?? [];
  }

  /**
   * Waits until the journal has as many lines, and compares them.
   * @param {string[]} expected
   */
  async has(...expected) {
    await until(async () => (await this.read()).length >= expected.length);
    same(await this.read(), expected);
  }

  /**
   * Stores documents in one batch.
   * @param {number} n
   * @param {string[]} ids
   */
  put(n, ...ids) {
    return ids.reduce((batch, id) => batch.put(this.items, id, { n }), this.store.batch()).execute();
  }

  /** Waits until a position is stored, and returns its document. */
  async progress() {
    const read = () => this.state.get(`${this.leaseName}.position`, { consistency: 'linearizable' });
    await until(read);
    return Object(await read());
  }

  async stop() {
    await Promise.all(this.#subscriptions.map(subscription => subscription.stop()));
  }
}

/**
 * Returns the body of a test, which gets a journal whose subscriptions end with the test.
 * @param {(journal: Journal) => Promise<void>} body
 */
export function withJournal(body) {
  return async () => {
    const journal = new Journal();
    try {
      await body(journal);
    } finally {
      await journal.stop();
    }
  };
}

/**
 * Returns a store on the real nodes, whose requests a test can delay, drop or answer itself.
 * @param {(request: string, send: () => Promise<Response>) => Promise<Response> | Response} intercept gets the URL and
 * the body, and a function that sends the request
 */
export function intercepted(intercept) {
  /** @type {typeof fetch} */
  const send = async (url, init) => intercept(`${url} ${init?.body}`, () => fetch(url, init));
  return connect({ fetch: send });
}

/** Returns a promise, and the function that fulfils it. */
export function gate() {
  let open = () => {};

  /** @type {Promise<void>} */
  const opened = new Promise(resolve => open = resolve);
  return { opened, open };
}
