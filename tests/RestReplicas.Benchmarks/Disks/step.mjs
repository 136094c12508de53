// The step that DiskBenchmark passes as JSON, and its orders.
import { createHash } from 'node:crypto';
import { idOf, orderWithLinesOf } from '../Mongo/orders.mjs';
import { mongoStore, ourStore } from './stores.mjs';

/** @import { Entry } from './stores.mjs' */

/**
 * @typedef {object} Step
 * @property {'prepare' | 'measure' | 'undo'} phase
 * @property {string} row
 * @property {string[]} indexes The indexes that exist during the load.
 * @property {string[]} members
 * @property {boolean} isMongo
 * @property {number} documents
 * @property {boolean} hasRandomIds
 * @property {number} seconds The duration of a row that has no end of its own.
 * @property {number} run
 * @property {string} expiresAt When the orders of the row `expiry` expire.
 */

/** @type {Step} */
export const step = JSON.parse(process.argv[2]);

/** Bulk changes take the first fifth of the orders, and users write the others. */
export const fifth = step.documents / 5;

export const openStore = async () => step.isMongo ? mongoStore(step.members) : ourStore(step.members);

/**
 * @param {number} number
 * @returns {Entry}
 */
export function entryOf(number) {
  const id = step.hasRandomIds ? createHash('md5').update(idOf(number)).digest('hex') : idOf(number);
  const isPaid = number % 3 > 0 && number < step.documents; // imports do not change the count
  return [id, { ...orderWithLinesOf(number, step.documents), status: isPaid ? 'paid' : 'shipped' }];
}

/** @returns {Entry} */
export function randomUpdate() {
  const [id, order] = entryOf(fifth + Math.floor(Math.random() * (step.documents - fifth)));
  return [id, { ...order, total: Math.floor(Math.random() * 1e9) / 100 }];
}
