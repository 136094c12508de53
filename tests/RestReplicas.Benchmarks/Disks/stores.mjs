// The loads of the benchmark `disk`, on RestReplicas and on MongoDB.
import { setTimeout as sleep } from 'node:timers/promises';
import { MongoClient } from 'mongodb';
import { lt } from 'restreplicas';
import { ReplicaStore } from 'restreplicas/node';

/** @import { OrderWithLines } from '../Mongo/contestants.mjs' */
/** @typedef {[id: string, order: OrderWithLines]} Entry */

/**
 * @typedef {object} Store
 * @property {(orders: Entry[], expires?: Date) => Promise<unknown>} load
 * @property {(entry: Entry) => Promise<unknown>} put
 * @property {(status: string) => Promise<number>} count
 * @property {(name: string) => Promise<number>} countWithName Lists the orders.
 * @property {(name: string, unique: boolean) => Promise<unknown>} createIndex Ends when all nodes have the index.
 *   Its name consists of its paths, with hyphens between them.
 * @property {(path: string) => Promise<unknown>} deleteIndex
 * @property {() => Promise<{ term: number, serverErrors: number }>} readCounters
 * @property {() => Promise<void>} close
 * @property {BulkChanges} [bulk] MongoDB does not run these rows.
 */

/**
 * @typedef {object} BulkChanges
 * @property {(time: string) => Promise<number>} patchBefore Returns the number of changed orders.
 * @property {(time: string) => Promise<number>} deleteBefore Returns the number of deleted orders.
 * @property {(count: number) => Promise<void>} waitForRemovals
 * @property {() => Promise<unknown>} scanOnEachNode Reads all orders, and so displaces the rest of the page cache.
 */

/** No call gives up, and none is repeated because it is slow. */
const PATIENT = { timeout: 1_800_000, nodeTimeout: 60_000 };
const POLL_MILLISECONDS = 250;
const SERVER_ERRORS = /^http_server_request_duration_seconds_count\{(?!.*health).*status_code="5\d\d".*\} (\d+)/gm;

/**
 * @param {string[]} nodes
 * @returns {Store}
 */
export function ourStore(nodes) {
  const store = new ReplicaStore(nodes, { ...PATIENT, consistency: 'session' });
  const orders = store.collection('orders');

  /** @type {(node: string, name: string) => Promise<boolean>} */
  async function isReady(node, name) {
    const response = await fetch(`${node}/v1/orders/_indexes/${name}`);
    return (await response.json()).state === 'ready';
  }

  /** @param {string} node */
  async function scan(node) {
    const url = new URL('/v1/orders?name=nobody&timeout=60000', node);
    for (let next = ''; next !== null; url.searchParams.set('cursor', next)) {
      const response = await fetch(url, { headers: { prefer: 'partial' } });
      if (!response.ok) {
        throw new Error(await response.text());
      }

      ({ next } = await response.json());
    }
  }

  return {
    load: (some, expires) =>
      some.reduce((batch, [id, order]) => batch.put(orders, id, order, { expires }), store.batch()).execute(),
    put: ([id, order]) => orders.put(id, order),
    count: status => orders.where({ status }).count(),
    countWithName: async name => (await orders.where({ name }).all()).length,
    async createIndex(name, unique) {
      await orders.putIndex(name, { paths: name.split('-'), unique });
      for (const node of nodes) {
        while (!await isReady(node, name)) {
          await sleep(POLL_MILLISECONDS);
        }
      }
    },
    deleteIndex: path => orders.deleteIndex(path),
    async readCounters() {
      const metrics = (await Promise.all(nodes.map(async node => (await fetch(`${node}/metrics`)).text()))).join('\n');
      const valuesOf = (/** @type {RegExp} */ line) => [...metrics.matchAll(line)].map(match => Number(match[1]));
      const serverErrors = valuesOf(SERVER_ERRORS).reduce((sum, count) => sum + count, 0);
      return { term: Math.max(...valuesOf(/^restreplicas_term\S* (\d+)/gm)), serverErrors };
    },
    close: async () => {},
    bulk: {
      scanOnEachNode: () => Promise.all(nodes.map(scan)),
      patchBefore: async time => (await orders.where({ at: lt(time) }).modify({ reminded: Date.now() })).patched,
      deleteBefore: async time => (await orders.where({ at: lt(time) }).delete()).deleted,
      async waitForRemovals(count) {
        let left = count;
        for await (const change of orders.changes()) {
          left -= change.kind === 'deleted' ? 1 : 0;
          if (left === 0) {
            return;
          }
        }
      },
    },
  };
}

/**
 * @param {string[]} hosts
 * @returns {Promise<Store>}
 */
export async function mongoStore(hosts) {
  const url = `mongodb://${hosts.join(',')}/?replicaSet=bench`;
  const client = await MongoClient.connect(url, { writeConcern: { w: 'majority', journal: true } });

  /** @type {import('mongodb').Collection<OrderWithLines & { _id: string }>} */
  const orders = client.db('shop').collection('orders');
  return {
    load: some => orders.insertMany(some.map(([id, order]) => ({ _id: id, ...order }))),
    put: ([id, order]) => orders.replaceOne({ _id: id }, order, { upsert: true }),
    count: status => orders.countDocuments({ status }),
    countWithName: async name => (await orders.find({ name }).toArray()).length,
    createIndex: (name, unique) => orders.createIndex(name.split('-'), { name, unique }),
    deleteIndex: path => orders.dropIndex(path),
    async readCounters() {
      const { term } = await client.db('admin').command({ replSetGetStatus: 1 });
      return { term: Number(term), serverErrors: 0 };
    },
    close: () => client.close(),
  };
}
