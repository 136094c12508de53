// The documents, and the call of each row. Every call checks its answer, so that doing less is never faster.

/** @import { Order, Shop } from './contestants.mjs' */

const FAMILIES = ['Andersen', 'Bianchi', 'Dubois', 'Fischer', 'Jónsdóttir', 'Novák', 'Okafor'];
const ORDERS_OF_CUSTOMER = 100;
const OPEN_EVERY = 50;
const FIRST_TIME = Date.UTC(2026, 0, 1);

/** @param {number} number */
export const idOf = number => `o${number}`;

/** The number in a name has a fixed length, so that a search for it finds one order. @param {number} number */
const nameOf = number => `${FAMILIES[number % FAMILIES.length]} ${String(number).padStart(7, '0')}`;

/** @param {number} below */
const random = below => Math.floor(Math.random() * below);

/**
 * @param {number} number
 * @param {number} documents a multiple of 1,000
 * @returns {Order}
 */
export function orderOf(number, documents) {
  return {
    customer: `c${number % (documents / ORDERS_OF_CUSTOMER)}`,
    name: nameOf(number),
    status: number % OPEN_EVERY === 0 ? 'open' : 'paid',
    total: (number * 7_919 % 50_000) / 100,
    at: new Date(FIRST_TIME + number * 60_000).toISOString(),
    note: 'Please leave the parcel with the neighbours on the ground floor if nobody is home.',
  };
}

/**
 * Returns the calls by their names in MongoRow.cs.
 * @param {number} documents
 * @returns {Record<string, (shop: Shop) => Promise<void>>}
 */
export function callsFor(documents) {
  return {
    async put(shop) {
      const number = random(documents);
      const total = random(1e9) / 100; // MongoDB does not write a document that is unchanged
      await shop.put(idOf(number), { ...orderOf(number, documents), total });
    },
    async get(shop) {
      expect('orders with an id', await shop.get(idOf(random(documents))) ? 1 : 0, 1);
    },
    async customer(shop) {
      const orders = await shop.ofCustomer(`c${random(documents / ORDERS_OF_CUSTOMER)}`, ORDERS_OF_CUSTOMER);
      expect("a customer's orders", orders.length, ORDERS_OF_CUSTOMER);
    },
    async open(shop) {
      expect('open orders', (await shop.newest('open', 20)).length, 20);
    },
    async paid(shop) {
      expect('paid orders', (await shop.newest('paid', 20)).length, 20);
    },
    async search(shop) {
      const part = nameOf(random(documents)).slice(2);
      expect(`orders with '${part}'`, (await shop.search(part, 20)).length, 1);
    },
    async counter(shop) {
      expect('values of the counter', typeof await shop.count() === 'number' ? 1 : 0, 1);
    },
    async sums(shop) {
      const groups = await shop.sumByStatus();
      expect('orders in the sums', groups.reduce((sum, group) => sum + group.count, 0), documents);
    },
  };
}

/**
 * @param {string} what
 * @param {number} found
 * @param {number} expected
 */
function expect(what, found, expected) {
  if (found !== expected) {
    throw new Error(`The answer has ${found} ${what}, not ${expected}.`);
  }
}
