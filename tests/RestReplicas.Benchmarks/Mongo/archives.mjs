// The same large collection of orders on RestReplicas and on MongoDB, with the queries that need much of it.
import { setTimeout as pause } from 'node:timers/promises';
import { gte } from 'restreplicas';

/** @import { Db } from 'mongodb' */
/** @import { ReplicaStore } from 'restreplicas' */
/** @import { OrderWithLines } from './contestants.mjs' */
/** @typedef {[key: string, count: number, sum: number]} Group */

/**
 * @typedef {object} Archive
 * @property {() => Promise<unknown>} createIndexes
 * @property {(orders: [id: string, order: OrderWithLines][]) => Promise<unknown>} load
 * @property {(status: string) => Promise<number>} count
 * @property {(total: number) => Promise<number>} countFromTotal
 * @property {(country: string) => Promise<number>} countInCountry
 * @property {(paths: string[], unique: boolean) => Promise<void>} buildIndex Ends when the index is ready.
 * @property {(limit: number) => Promise<string[]>} largest Returns the ids.
 * @property {(name: string) => Promise<string[]>} withName Returns the ids.
 * @property {() => Promise<Group[]>} totalsByCustomer
 * @property {() => Promise<Group[]>} totalsByProduct
 * @property {(limit: number) => Promise<Group[]>} topCustomers
 * @property {(status: string, reminders: number) => Promise<number>} setReminders Returns the number of changed orders.
 * @property {(time: string) => Promise<number>} deleteSince Returns the number of deleted orders.
 */

const COLLECTION = 'archive';
const INDEX_TIMEOUT = 600_000;
const POLL_INTERVAL = 50;

/**
 * @param {ReplicaStore} store
 * @returns {Archive}
 */
export function ourArchive(store) {
  const orders = store.collection(COLLECTION);

  /**
   * @param {{ group: string, sum: string, sort?: string, limit?: number }} options
   * @returns {Promise<Group[]>}
   */
  async function aggregate(options) {
    const { items } = await orders.summarize({}, options);
    return items.map(({ by, count, sum }) => [String(by[options.group]), count, sum[options.sum]]);
  }

  return {
    async createIndexes() {
      await orders.putIndex('status', 'status');
      await orders.putIndex('at', 'at');
      await orders.putIndex('customer', 'customer');
    },
    async buildIndex(paths, unique) {
      await orders.putIndex(paths.join('-'), { paths, unique }, { timeout: INDEX_TIMEOUT });
      while ((await orders.getIndexes()).some(index => index.state !== 'ready')) {
        await pause(POLL_INTERVAL);
      }
    },
    countFromTotal: total => orders.where({ total: gte(total) }).count(),
    countInCountry: country => orders.where({ 'address.country': country }).count(),
    load: some => some.reduce((batch, [id, order]) => batch.add(orders, id, order), store.batch()).execute(),
    count: async status => (await orders.where({ status }).page({ offset: 0, limit: 1, count: true })).count,
    largest: async limit => (await orders.where({}).page({ sort: '-total', limit })).items.map(({ id }) => id),
    withName: async name => (await orders.where({ name }).all()).map(({ id }) => id),
    totalsByCustomer: () => aggregate({ group: 'customer', sum: 'total' }),
    totalsByProduct: () => aggregate({ group: 'lines[].sku', sum: 'lines[].cents' }),
    topCustomers: limit => aggregate({ group: 'customer', sum: 'total', sort: '-sum.total', limit }),
    setReminders: async (status, reminders) => (await orders.where({ status }).modify({ reminders })).patched,
    deleteSince: async time => (await orders.where({ at: gte(time) }).delete()).deleted,
  };
}

/**
 * @param {Db} database
 * @returns {Archive}
 */
export function mongoArchive(database) {
  /** @type {import('mongodb').Collection<OrderWithLines & { _id: string, reminders?: number }>} */
  const orders = database.collection(COLLECTION);
  const byCustomer = { $group: { _id: '$customer', count: { $sum: 1 }, sum: { $sum: '$total' } } };
  const byProduct = { $group: { _id: '$lines.sku', count: { $sum: 1 }, sum: { $sum: '$lines.cents' } } };

  /**
   * @param {import('mongodb').Document[]} pipeline
   * @returns {Promise<Group[]>}
   */
  async function aggregate(pipeline) {
    const groups = await orders.aggregate(pipeline).toArray();
    return groups.map(({ _id, count, sum }) => [_id, count, sum]);
  }

  return {
    createIndexes: () => orders.createIndexes([{ key: { status: 1 } }, { key: { at: 1 } }, { key: { customer: 1 } }]),
    async buildIndex(paths, unique) {
      await orders.createIndex(paths, { unique });
    },
    countFromTotal: total => orders.countDocuments({ total: { $gte: total } }),
    countInCountry: country => orders.countDocuments({ 'address.country': country }),
    load: some => orders.insertMany(some.map(([id, order]) => ({ _id: id, ...order }))),
    count: status => orders.countDocuments({ status }),
    largest: limit => orders.find().sort({ total: -1 }).limit(limit).map(order => order._id).toArray(),
    withName: name => orders.find({ name }).map(order => order._id).toArray(),
    totalsByCustomer: () => aggregate([byCustomer]),
    totalsByProduct: () => aggregate([{ $unwind: '$lines' }, byProduct]),
    topCustomers: limit => aggregate([byCustomer, { $sort: { sum: -1 } }, { $limit: limit }]),
    async setReminders(status, reminders) {
      return (await orders.updateMany({ status }, { $set: { reminders } })).modifiedCount;
    },
    deleteSince: async time => (await orders.deleteMany({ at: { $gte: time } })).deletedCount,
  };
}
