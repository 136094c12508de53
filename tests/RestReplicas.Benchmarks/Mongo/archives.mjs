// The same large collection of orders on RestReplicas and on MongoDB, with the queries that need much of it.

/** @import { Db } from 'mongodb' */
/** @import { ReplicaStore } from 'restreplicas' */
/** @import { OrderWithLines } from './contestants.mjs' */
/** @typedef {[key: string, count: number, sum: number]} Group */

/**
 * @typedef {object} Archive
 * @property {() => Promise<unknown>} createIndexes
 * @property {(orders: [id: string, order: OrderWithLines][]) => Promise<unknown>} load
 * @property {(status: string) => Promise<number>} count
 * @property {(limit: number) => Promise<string[]>} largest Returns the ids.
 * @property {(name: string) => Promise<string[]>} withName Returns the ids.
 * @property {() => Promise<Group[]>} totalsByCustomer
 * @property {() => Promise<Group[]>} totalsByProduct
 * @property {(limit: number) => Promise<Group[]>} topCustomers
 * @property {(status: string, reminders: number) => Promise<number>} setReminders Returns the number of changed orders.
 * @property {(time: string) => Promise<number>} deleteSince Returns the number of deleted orders.
 */

const COLLECTION = 'archive';

/** The longest timeout that nodes accept, in milliseconds. */
const TIMEOUT = 60_000;

/** Without `wait`, the client leaves a node after a second. */
const CLIENT_TIMES = { wait: TIMEOUT, timeout: TIMEOUT + 5_000 };

/** A bulk change that needs more requests fails the benchmark. */
const MAX_REQUESTS = 1_000;

/**
 * @param {ReplicaStore} store
 * @returns {Archive}
 */
export function ourArchive(store) {
  const orders = store.collection(COLLECTION);

  /**
   * @param {string} route
   * @param {object} query
   * @param {Record<string, string>} [moreHeaders]
   */
  function post(route, query, moreHeaders) {
    const headers = { 'content-type': 'application/json', ...moreHeaders };
    const options = { method: 'POST', headers, body: JSON.stringify(query), ...CLIENT_TIMES };
    return store.read(`/v1/${COLLECTION}/${route}?timeout=${TIMEOUT}`, options);
  }

  /** @param {{ where?: object, sort?: string, limit?: number }} query */
  async function findIds(query) {
    /** @type {{ items: { id: string }[], next: string | null, hint?: string }} */
    const { items, next, hint } = await post('_find', query);
    checkWhole(!next || items.length === query.limit, hint);
    return items.map(item => item.id);
  }

  /**
   * @param {{ group: string, sum: string, sort?: string, limit?: number }} query
   * @returns {Promise<Group[]>}
   */
  async function aggregate(query) {
    const page = await post('_summary', query);
    checkWhole(!page.next, page.hint);

    /** @type {{ by: Record<string, string>, count: number, sum: Record<string, number> }[]} */
    const groups = page.items;
    return groups.map(({ by, count, sum }) => [by[query.group], count, sum[query.sum]]);
  }

  /**
   * @param {string} route
   * @param {object} query
   * @param {string} field of the response, with the number of changed orders
   */
  async function changeAll(route, query, field) {
    let response = await post(route, query);
    let changed = response[field];
    for (let requests = 1; response.next && requests < MAX_REQUESTS; requests++) {
      response = await post(route, { ...query, cursor: response.next });
      changed += response[field];
    }

    checkWhole(!response.next, response.hint);
    return changed;
  }

  return {
    async createIndexes() {
      await orders.putIndex('status', 'status');
      await orders.putIndex('at', 'at');
    },
    load: some => some.reduce((batch, [id, order]) => batch.add(orders, id, order), store.batch()).execute(),
    async count(status) {
      const page = await post('_find', { where: { status }, limit: 1 }, { prefer: 'count=exact' });
      checkWhole(page.countIsExact, page.hint);
      return page.count;
    },
    largest: limit => findIds({ sort: '-total', limit }),
    withName: name => findIds({ where: { name } }),
    totalsByCustomer: () => aggregate({ group: 'customer', sum: 'total' }),
    totalsByProduct: () => aggregate({ group: 'lines[].sku', sum: 'lines[].cents' }),
    topCustomers: limit => aggregate({ group: 'customer', sum: 'total', sort: '-sum.total', limit }),
    setReminders: (status, reminders) => changeAll('_patch', { where: { status }, patch: { reminders } }, 'patched'),
    deleteSince: time => changeAll('_delete', { where: { at: { $gte: time } } }, 'deleted'),
  };
}

/**
 * @param {boolean} isWhole
 * @param {string} [hint]
 */
function checkWhole(isWhole, hint = '') {
  if (!isWhole) {
    throw new Error(`The response has only a part of the answer. ${hint}`);
  }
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
    createIndexes: () => orders.createIndexes([{ key: { status: 1 } }, { key: { at: 1 } }]),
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
