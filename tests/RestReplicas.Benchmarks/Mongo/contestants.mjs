// The same shop on RestReplicas and on MongoDB, each written as its documentation recommends.
import { MongoClient } from 'mongodb';
import { or } from 'restreplicas';
import { mongoArchive, ourArchive } from './archives.mjs';
import { mongoDepot } from './depots.mjs';
import { mongoWorkshop, ourWorkshop } from './workers.mjs';

/** @import { Document, ReplicaQuery, ReplicaStore } from 'restreplicas' */
/** @import { Archive } from './archives.mjs' */
/** @import { Depot } from './depots.mjs' */
/** @import { Workshop } from './workers.mjs' */
/** @typedef {{ customer: string, name: string, status: string, total: number, at: string, note: string }} Order */
/** @typedef {Order & { lines: { sku: string, count: number, cents: number }[] }} OrderWithLines */
/** @typedef {[id: string, order: Order]} Entry */
/** @typedef {[sku: string, sales: { lines: number, cents: number }]} Sales */

/**
 * @typedef {object} Shop
 * @property {() => Promise<void>} createIndexes
 * @property {(orders: Entry[]) => Promise<unknown>} load
 * @property {(orders: [id: string, order: OrderWithLines][]) => Promise<unknown>} loadWithLines
 *   Into a second collection.
 * @property {(id: string, order: Order) => Promise<unknown>} put
 * @property {(id: string) => Promise<unknown>} get Returns null if there is no such order.
 * @property {(customer: string, limit: number) => Promise<unknown[]>} ofCustomer
 * @property {(status: string, limit: number) => Promise<unknown[]>} newest
 * @property {(part: string, limit: number) => Promise<unknown[]>} search
 * @property {(customer: string, name: string) => Promise<Entry[]>} ofCustomerOrName
 * @property {(ids: string[]) => Promise<Entry[]>} withIds
 * @property {(sku: string) => Promise<Entry[]>} withProduct
 * @property {() => Promise<Sales[]>} salesByProduct
 * @property {() => Promise<unknown>} createCounter
 * @property {() => Promise<unknown>} count Returns the counter's new value.
 * @property {() => Promise<{ count: number }[]>} sumByStatus
 * @property {Archive} archive
 * @property {Workshop} workshop
 * @property {() => Promise<void>} close
 */

/** Both stores send up to so many documents in one response. */
const PAGE_SIZE = 1_000;

/**
 * @param {ReplicaStore} store
 * @returns {Shop}
 */
export function ourShop(store) {
  const orders = store.collection('orders');
  const withLines = store.collection('orders-with-lines');
  const counters = store.collection('counters');

  /** @type {(documents: Document<Order>[]) => Entry[]} */
  const entriesOf = documents => documents.map(({ id, value }) => [id, value]);

  /** @param {ReplicaQuery<any>} query */
  const find = async query => entriesOf((await query.page({ limit: PAGE_SIZE })).items);

  return {
    async createIndexes() {
      await orders.putIndex('customer', 'customer');
      await orders.putIndex('status-at', ['status', 'at']);
      await orders.putIndex('name', 'name');
      await withLines.putIndex('sku', 'lines[].sku');
    },
    load: some => some.reduce((batch, [id, order]) => batch.add(orders, id, order), store.batch()).execute(),
    async loadWithLines(some) {
      await some.reduce((batch, [id, order]) => batch.add(withLines, id, order), store.batch()).execute();
    },
    put: (id, order) => orders.put(id, order),
    get: id => orders.get(id),
    ofCustomer: async (customer, limit) => (await orders.page({ customer, limit })).items,
    newest: async (status, limit) => (await orders.page({ status, sort: '-at', limit })).items,
    search: async (part, limit) => (await orders.page({ 'name[like]': part, limit })).items,
    ofCustomerOrName: (customer, name) => find(orders.where(or({ customer }, { name }))),
    withIds: async ids => entriesOf(await orders.getMany(ids)),
    withProduct: sku => find(withLines.where({ 'lines.sku': sku })),
    async salesByProduct() {
      const { items } = await withLines.summarize({}, { group: 'lines[].sku', sum: 'lines[].cents' });
      return items.map(({ by, count, sum }) =>
        [String(by['lines[].sku']), { lines: count, cents: sum['lines[].cents'] }]);
    },
    createCounter: () => counters.put('orders', { n: 0 }),
    count: async () => (await counters.increment('orders', { n: 1 })).value?.n,
    sumByStatus: async () => (await orders.summarize({}, { group: 'status', sum: 'total' })).items,
    archive: ourArchive(store),
    workshop: ourWorkshop(store),
    close: async () => {},
  };
}

/**
 * @param {string} url
 * @returns {Promise<Shop & { depot: Depot }>}
 */
export async function mongoShop(url) {
  const client = await MongoClient.connect(url, { writeConcern: { w: 'majority', journal: true } });

  /** @type {import('mongodb').Collection<Order & { _id: string }>} */
  const orders = client.db('shop').collection('orders');

  /** @type {typeof orders} */
  const withLines = client.db('shop').collection('orders-with-lines');

  /** @type {import('mongodb').Collection<{ _id: string, n: number }>} */
  const counters = client.db('shop').collection('counters');
  const totals = [{ $group: { _id: '$status', total: { $sum: '$total' }, count: { $sum: 1 } } }];
  const sales = [
    { $unwind: '$lines' },
    { $group: { _id: '$lines.sku', lines: { $sum: 1 }, cents: { $sum: '$lines.cents' } } },
  ];

  /**
   * @param {typeof orders} collection
   * @param {object} filter
   * @returns {Promise<Entry[]>}
   */
  async function find(collection, filter) {
    const options = { limit: PAGE_SIZE, batchSize: PAGE_SIZE, singleBatch: true };
    const found = await collection.find(filter, options).toArray();
    return found.map(order => [order._id, order]);
  }

  return {
    async createIndexes() {
      await orders.createIndexes([{ key: { customer: 1 } }, { key: { status: 1, at: -1 } }, { key: { name: 1 } }]);
      await withLines.createIndex({ 'lines.sku': 1 });
    },
    load: some => orders.insertMany(some.map(([id, order]) => ({ _id: id, ...order }))),
    loadWithLines: some => withLines.insertMany(some.map(([id, order]) => ({ _id: id, ...order }))),
    put: (id, order) => orders.replaceOne({ _id: id }, order, { upsert: true }),
    get: id => orders.findOne({ _id: id }),
    ofCustomer: (customer, limit) => orders.find({ customer }).limit(limit).toArray(),
    newest: (status, limit) => orders.find({ status }).sort({ at: -1 }).limit(limit).toArray(),
    search: (part, limit) => orders.find({ name: { $regex: part, $options: 'i' } }).limit(limit).toArray(),
    ofCustomerOrName: (customer, name) => find(orders, { $or: [{ customer }, { name }] }),
    withIds: ids => find(orders, { _id: { $in: ids } }),
    withProduct: sku => find(withLines, { 'lines.sku': sku }),
    async salesByProduct() {
      const products = await withLines.aggregate(sales).toArray();
      return products.map(({ _id, lines, cents }) => [_id, { lines, cents }]);
    },
    createCounter: () => counters.insertOne({ _id: 'orders', n: 0 }),
    async count() {
      return (await counters.findOneAndUpdate({ _id: 'orders' }, { $inc: { n: 1 } }, { returnDocument: 'after' }))?.n;
    },
    sumByStatus: () => /** @type {Promise<{ count: number }[]>} */ (orders.aggregate(totals).toArray()),
    archive: mongoArchive(client.db('shop')),
    workshop: mongoWorkshop(client.db('shop')),
    depot: mongoDepot(client.db('depot'), url),
    close: () => client.close(),
  };
}

/**
 * Makes a replica set of three running members, and returns its URL when all of them serve.
 * @param {string[]} hosts
 */
export async function initiateReplicaSet(hosts) {
  const client = await MongoClient.connect(`mongodb://${hosts[0]}/?directConnection=true`);
  try {
    const admin = client.db('admin');
    await admin.command({ replSetInitiate: { _id: 'bench', members: hosts.map((host, _id) => ({ _id, host })) } });
    const deadline = performance.now() + 60_000;
    while (performance.now() < deadline) {
      /** @type {{ stateStr: string }[]} */
      const members = (await admin.command({ replSetGetStatus: 1 })).members;
      if (/^PRIMARY(,SECONDARY)*$/.test(members.map(member => member.stateStr).sort().join())) {
        return `mongodb://${hosts.join(',')}/?replicaSet=bench`;
      }

      await new Promise(resolve => setTimeout(resolve, 200));
    }

    throw new Error('MongoDB has no primary, or a member is no secondary, after a minute.');
  } finally {
    await client.close();
  }
}
