// The rows that need much of a large collection: its orders, the calls, and the answers that the stores must give.
import { isDeepStrictEqual } from 'node:util';
import { orderOf } from './orders.mjs';

/** @import { Archive, Group } from './archives.mjs' */
/** @import { OrderWithLines } from './contestants.mjs' */

/**
 * @typedef {object} Question
 * @property {(archive: Archive, round: number) => Promise<any>} ask
 * @property {unknown} expected A Map has groups by their keys, which a store may return in any order.
 * @property {number} [deletesFrom] The number of the first order that the call deletes.
 */

const BATCH_SIZE = 1_000;
const ORDERS_OF_CUSTOMER = 10;
const LINES_OF_ORDER = 4;
const PRODUCTS = 500;
const TOP = 10;

/** This prime divides no possible number of documents, so no two orders or customers have the same total. */
const PRIME = 7_919;

/** Ids have a fixed length, so that they grow with time. @param {number} number */
const idOf = number => `o${String(number).padStart(7, '0')}`;

/**
 * Amounts are whole numbers, so that MongoDB's totals are exact, too.
 * @param {number} number
 * @param {number} documents
 * @returns {OrderWithLines}
 */
export function archivedOrderOf(number, documents) {
  const order = orderOf(number, documents);
  return {
    ...order,
    customer: `c${number % (documents / ORDERS_OF_CUSTOMER)}`,
    status: order.status === 'paid' && number % 3 === 0 ? 'shipped' : order.status,
    total: number * PRIME % documents,
    lines: Array.from({ length: LINES_OF_ORDER }, (_, line) => ({
      sku: `p${(number * LINES_OF_ORDER + line) % PRODUCTS}`,
      count: 1 + line,
      cents: (number + line) * PRIME % 10_000,
    })),
  };
}

/**
 * Loads the archives, and returns the function that measures a call.
 * @param {Archive[]} archives one for each side
 * @param {{ documents: number, rounds: number }} plan
 * @returns {Promise<(call: string) => Promise<number[][]>>} the calls a second, by round and side
 */
export async function prepareArchives(archives, { documents, rounds }) {
  const questions = questionsFor(documents);
  await Promise.all(archives.map(archive => archive.createIndexes()));
  await load(archives, 0, documents);
  return async call => {
    const question = questions[call];
    const rates = [];
    for (let round = 0; round <= rounds; round++) {
      rates.push(await measureRound(archives, question, round));
      await load(archives, question.deletesFrom ?? documents, documents);
    }

    return rates.slice(1);
  };
}

/**
 * @param {Archive[]} archives
 * @param {number} from the number of the first order
 * @param {number} documents
 */
export async function load(archives, from, documents, createOrder = archivedOrderOf) {
  for (let first = from; first < documents; first += BATCH_SIZE) {
    const numbers = Array.from({ length: Math.min(BATCH_SIZE, documents - first) }, (_, i) => first + i);

    /** @type {Parameters<Archive['load']>[0]} */
    const orders = numbers.map(number => [idOf(number), createOrder(number, documents)]);
    await Promise.all(archives.map(archive => archive.load(orders)));
  }
}

/**
 * Makes one call on each side, and returns the calls a second. Another side begins each round.
 * @param {Archive[]} archives
 * @param {Question} question
 * @param {number} round
 */
async function measureRound(archives, { ask, expected }, round) {
  const rates = archives.map(() => 0);
  for (let turn = 0; turn < archives.length; turn++) {
    const side = (round + turn) % archives.length;
    const start = performance.now();
    const answer = await ask(archives[side], round);
    rates[side] = 1_000 / (performance.now() - start);

    const isRight = expected instanceof Map ? hasGroups(answer, expected) : isDeepStrictEqual(answer, expected);
    if (!isRight) {
      throw new Error(`Side ${side} has a wrong answer in round ${round}: ${JSON.stringify(answer).slice(0, 500)}`);
    }
  }

  return rates;
}

/**
 * @param {Group[]} groups
 * @param {Map<string, Group>} expected
 */
function hasGroups(groups, expected) {
  const byKey = new Map(groups.map(group => [group[0], group]));
  return groups.length === expected.size && isDeepStrictEqual(byKey, expected);
}

/**
 * Returns the questions by the names of their calls in MongoRow.cs.
 * @param {number} documents
 * @returns {Record<string, Question>}
 */
function questionsFor(documents) {
  const { counts, customers, products, largest } = evaluate(documents);
  const topCustomers = [...customers.values()].sort(([, , first], [, , second]) => second - first).slice(0, TOP);
  const lastName = archivedOrderOf(documents - 1, documents).name;
  const deletesFrom = documents - documents / 10;
  const since = archivedOrderOf(deletesFrom, documents).at;
  return {
    'count-paid': { ask: archive => archive.count('paid'), expected: counts.paid },
    'count-open': { ask: archive => archive.count('open'), expected: counts.open },
    'count-scan': { ask: archive => archive.countFromTotal(documents - documents / 10), expected: documents / 10 },
    largest: { ask: archive => archive.largest(TOP), expected: largest },
    scan: { ask: archive => archive.withName(lastName), expected: [idOf(documents - 1)] },
    'by-customer': { ask: archive => archive.totalsByCustomer(), expected: customers },
    'by-product': { ask: archive => archive.totalsByProduct(), expected: products },
    'top-customers': { ask: archive => archive.topCustomers(TOP), expected: topCustomers },
    'bulk-patch': { ask: (archive, round) => archive.setReminders('open', round), expected: counts.open },
    'bulk-delete': { ask: archive => archive.deleteSince(since), expected: documents - deletesFrom, deletesFrom },
  };
}

/**
 * Computes the answers without a store.
 * @param {number} documents
 */
function evaluate(documents) {
  /** @type {Record<string, number>} */
  const counts = { open: 0, paid: 0, shipped: 0 };

  /** @type {Map<string, Group>} */
  const customers = new Map();

  /** @type {Map<string, Group>} */
  const products = new Map();

  /** @type {string[]} */
  const largest = [];
  for (let number = 0; number < documents; number++) {
    const { status, customer, total, lines } = archivedOrderOf(number, documents);
    counts[status]++;
    addToGroup(customers, customer, total);
    lines.forEach(line => addToGroup(products, line.sku, line.cents));

    const rank = documents - 1 - total; // each total below the number of documents occurs once
    if (rank < TOP) {
      largest[rank] = idOf(number);
    }
  }

  return { counts, customers, products, largest };
}

/**
 * @param {Map<string, Group>} groups
 * @param {string} key
 * @param {number} amount
 */
function addToGroup(groups, key, amount) {
  const [, count, sum] = groups.get(key) ?? [key, 0, 0];
  groups.set(key, [key, count + 1, sum + amount]);
}
