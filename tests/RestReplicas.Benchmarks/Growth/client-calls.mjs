// The features that use the JavaScript client. Each checks its result.
import { strictEqual } from 'node:assert';
import { once } from 'node:events';
import { ReplicaStore } from 'restreplicas/node';
import { idOf, ticketOf } from './tickets.mjs';

const BATCH_SIZE = 1_000;
const LIVE_CHANGES = 20;

/**
 * @param {string} url
 * @param {number} documents
 * @returns {Record<string, () => Promise<unknown>>}
 */
export function clientCalls(url, documents) {
  const store = new ReplicaStore(url);
  const tickets = store.collection('tickets');
  const tenth = documents / 10;
  return {
    load: () => load('tickets', documents, undefined),
    list: async () => strictEqual(await countUpTo(Infinity, tickets.list()), documents),
    sorted: async () => strictEqual((await tickets.where({ team: 1 }).all({ sort: '-minutes' })).length, tenth),
    async totals() {
      strictEqual((await tickets.summarize({}, { group: 'customer', sum: 'minutes' })).items.length, tenth);
    },
    async subscription() {
      const done = new AbortController();
      let handled = 0;
      const subscription = tickets.subscribe('javascript', () => ++handled === tenth && done.abort());
      await once(done.signal, 'abort');
      await subscription.stop();
    },
    async live() {
      let minutes = 1_000;
      for await (const { items } of tickets.where({ customer: 'c0' }).watch({ sort: '-minutes', limit: 5 })) {
        if (items[0].value.minutes === 1_000 + LIVE_CHANGES) {
          return;
        }

        await tickets.patch(idOf(0), { minutes: ++minutes });
      }
    },
    async feed() {
      const { next: position } = await store.read(`${tickets.path}/_changes`);
      await tickets.where({ team: 2 }).modify({ isEscalated: true });
      await countUpTo(tenth, tickets.changes({ since: position }));
    },
    async undo() {
      const deletion = await tickets.where({ team: 4 }).delete();
      strictEqual((await tickets.restore(deletion)).restored, tenth);
    },
    async versions() {
      const notes = store.collection('notes');
      for (let version = 0; version < documents / 100; version++) {
        await notes.put('handbook', { version });
      }

      strictEqual(await countUpTo(Infinity, notes.versions('handbook')) > 0, true);
    },
    async expiry() {
      const sessions = store.collection('sessions');
      const { next: position } = await store.read(`${sessions.path}/_changes`);
      await load(sessions.name, tenth, '1s');
      await countUpTo(2 * tenth, sessions.changes({ since: position }));
    },
  };

  /**
   * @param {string} collection
   * @param {number} count
   * @param {string | undefined} expires
   */
  async function load(collection, count, expires) {
    for (let first = 0; first < count; first += BATCH_SIZE) {
      const batch = store.batch();
      for (let number = first; number < Math.min(count, first + BATCH_SIZE); number++) {
        batch.add(collection, idOf(number), ticketOf(number), { expires });
      }

      await batch.execute();
    }
  }
}

/**
 * @param {number} most
 * @param {AsyncIterable<unknown>} items
 */
async function countUpTo(most, items) {
  let count = 0;
  for await (const item of items) {
    if (item && ++count === most) {
      break;
    }
  }

  return count;
}
