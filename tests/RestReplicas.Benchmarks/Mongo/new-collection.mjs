// The first steps with a new collection, each just after the one before. So each meets what the others have left.
import { strictEqual } from 'node:assert';
import { createHash } from 'node:crypto';
import { archivedOrderOf, load } from './whole-answers.mjs';

/** @import { Archive } from './archives.mjs' */

const COUNTRIES = ['DE', 'FR', 'IS', 'IT'];

/**
 * @param {number} number
 * @param {number} documents
 */
function shippedOrderOf(number, documents) {
  const address = { street: `Harbour Road ${number % 100}`, country: COUNTRIES[number % COUNTRIES.length] };
  const email = `${createHash('md5').update(String(number)).digest('hex').slice(0, 16)}@example.com`;
  return { number, email, ...archivedOrderOf(number, documents), address };
}

/**
 * Loads an empty archive, and does all steps. Returns the calls a second, by the names in MongoRow.cs.
 * @param {Archive} archive
 * @param {number} documents
 */
export async function measureNewCollection(archive, documents) {
  const lastTenth = archivedOrderOf(documents - documents / 10, documents).at;

  /** @type {[name: string, call: () => Promise<unknown>, expected?: number][]} */
  const steps = [
    ['index', () => archive.buildIndex(['status', 'at'], false)],
    ['unique-index', () => archive.buildIndex(['number'], true)],
    ['unique-random', () => archive.buildIndex(['email'], true)],
    ['count-nested', () => archive.countInCountry(COUNTRIES[0]), documents / COUNTRIES.length],
    ['patch-unique', () => archive.setReminders('open', 1), documents / 50],
    ['delete-unique', () => archive.deleteSince(lastTenth), documents / 10],
  ];

  await archive.buildIndex(['customer'], false);
  await load([archive], 0, documents, shippedOrderOf);

  /** @type {Record<string, number>} */
  const rates = {};
  for (const [name, call, expected] of steps) {
    const start = performance.now();
    strictEqual(await call(), expected);
    rates[name] = 1_000 / (performance.now() - start);
  }

  return rates;
}
