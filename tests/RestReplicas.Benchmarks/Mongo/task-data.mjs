// The documents of the rows in tasks.mjs. Each follows from its number, so that results can be checked.
import { createHash } from 'node:crypto';

/** @typedef {ReturnType<typeof shipmentOf>} Shipment */

const CARRIERS = ['post', 'rail', 'road', 'sea', 'air', 'bike', 'barge', 'van', 'courier', 'pickup'];
const CITIES = ['Reykjavík', 'Lisboa', 'Tallinn', 'Zürich', 'Kraków', 'Cork', 'Ghent'];
const YEAR_SECONDS = 365 * 24 * 3_600;
const START = Date.UTC(2026, 0, 1);

/** A tenth of the shipments have this carrier. */
export const ONE_CARRIER = CARRIERS[0];

export const SCHEMA = {
  type: 'object',
  required: ['number', 'carrier', 'grams', 'to'],
  properties: {
    number: { type: 'number', minimum: 0 },
    carrier: { enum: CARRIERS },
    grams: { type: 'number', minimum: 1 },
    sentAt: { type: 'string', maxLength: 30 },
    to: { type: 'object', required: ['name', 'city'], properties: { name: { type: 'string', minLength: 1 } } },
    parcels: { type: 'array', items: { type: 'object', required: ['sku', 'count'] } },
  },
};

/** The columns that mongoexport is told. */
export const COLUMNS = ['_id', 'number', 'carrier', 'grams', 'sentAt', 'isInsured', 'note', 'parcels']
  .concat(['name', 'street', 'city', 'email'].map(name => `to.${name}`));

/** @param {string} text */
const hashOf = text => createHash('md5').update(text).digest('hex');

/** Returns a UUID that looks random. @param {number} number */
export const idOf = number => hashOf(`id ${number}`).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');

/** Returns about 400 bytes. @param {number} number */
export function shipmentOf(number) {
  const hash = hashOf(String(number));
  const random = parseInt(hash.slice(0, 8), 16);
  return {
    number,
    carrier: CARRIERS[number % CARRIERS.length],
    grams: 1 + random % 30_000,
    sentAt: new Date(START + 1_000 * (random % YEAR_SECONDS)).toISOString(),
    isInsured: random % 4 === 0,
    note: `Leave it with the neighbour at number ${random % 90}, or ring twice`,
    parcels: [0, 1, 2].map(parcel => ({ sku: `sku-${(random + parcel) % 5_000}`, count: 1 + parcel })),
    to: {
      name: `Customer ${hash.slice(8, 14)}`,
      street: `Harbour Road ${random % 200}`,
      city: CITIES[random % CITIES.length],
      email: `u${hash.slice(14, 24)}@example.com`,
    },
  };
}

/** Returns about 400 KB. */
export function manifestOf() {
  return { revision: 0, shipments: Array.from({ length: 1_000 }, (_, number) => shipmentOf(number)) };
}
