// The rounds of the group "tasks": lists, large documents, and the tools. Each round checks its result.
import { ok, strictEqual } from 'node:assert';
import { readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { SHIPMENTS } from './depots.mjs';
import { idOf, manifestOf, ONE_CARRIER, shipmentOf } from './task-data.mjs';

/** @import { Depot, Entry, Format } from './depots.mjs' */
/** @typedef {(call: () => Promise<unknown>) => Promise<number>} Repeat Returns the calls a second. */
/** @typedef {(depot: Depot, repeat: Repeat) => Promise<number>} Round */

const BATCH_SIZE = 1_000;
const BATCHES_UNDER_SCHEMA = 50;
const FEW_RECORDS = 20;
const MANY_IDS = 100;
const VISITED_PAGES = 10_000;

/** A sorted list is given up after this many milliseconds, and counts with the documents that it has returned. */
const LIST_TIME = 10_000;

/**
 * Loads the depots, and returns the rounds by their names in MongoRow.cs. A round returns calls or documents a second.
 * @param {Depot[]} depots
 * @param {number} documents
 * @param {string} folder for temporary files
 * @returns {Promise<Record<string, Round>>}
 */
export async function prepareTasks(depots, documents, folder) {
  const batches = Array.from({ length: documents / BATCH_SIZE }, (_, batch) => batch);
  const manifest = manifestOf();
  for (const batch of batches) {
    const entries = entriesOf(batch);
    await Promise.all(depots.map(depot => depot.load(SHIPMENTS, entries)));
  }

  await Promise.all(depots.map(depot => depot.createCounters()));
  const anyId = () => idOf(Math.floor(Math.random() * documents));
  let serial = 0;

  return {
    'list-sorted': depot => listSorted(depot, documents / 10),
    list: depot => rateOf(documents, async () => strictEqual(await lengthOf(depot.list()), documents)),
    'get-many': (depot, repeat) => repeat(async () => {
      const ids = [...new Set(Array.from({ length: MANY_IDS }, anyId))];
      strictEqual((await depot.getMany(ids)).length, ids.length);
    }),
    'export-csv': depot => exportAll(depot, 'csv', documents + 1),
    'export-ndjson': depot => exportAll(depot, 'ndjson', documents),
    async backup(depot) {
      const file = join(folder, 'backup');
      const rate = await rateOf(documents, () => depot.backup(file));
      ok((await stat(file)).size > documents * 300);
      await rm(file);
      return rate;
    },
    'put-large': (depot, repeat) => repeat(() => depot.putManifest({ ...manifest, revision: ++serial })),
    async 'patch-large'(depot, repeat) {
      await depot.putManifest(manifest);
      return repeat(() => depot.patchManifest(++serial));
    },
    'upsert-unique': (depot, repeat) => repeat(() => depot.upsert(`page-${Math.floor(Math.random() * VISITED_PAGES)}`)),
    increment: (depot, repeat) => repeat(() => depot.increment(anyId())),
    async 'load-schema'(depot) {
      const collection = `checked-${++serial}`;
      const some = batches.slice(0, BATCHES_UNDER_SCHEMA).map(entriesOf);
      await depot.createSchema(collection);
      return rateOf(some.length * BATCH_SIZE, async () => {
        for (const entries of some) {
          await depot.load(collection, entries);
        }
      });
    },
    'import-few': depot => importAll(depot, 'ndjson', FEW_RECORDS),
    'import-csv': depot => importAll(depot, 'csv', documents),
    'import-ndjson': depot => importAll(depot, 'ndjson', documents),
  };

  /**
   * @param {Depot} depot
   * @param {Format} format
   * @param {number} lines
   */
  async function exportAll(depot, format, lines) {
    const file = join(folder, `export.${format}`);
    const rate = await rateOf(documents, () => depot.export(format, file));
    strictEqual((await readFile(file, 'utf8')).trimEnd().split('\n').length, lines);
    await rm(file);
    return rate;
  }

  /**
   * @param {Depot} depot
   * @param {Format} format
   * @param {number} records
   */
  async function importAll(depot, format, records) {
    const file = join(folder, `import.${format}`);
    const collection = `imported-${++serial}`;
    await writeFile(file, textOf(format, records));
    const rate = await rateOf(records, () => depot.import(format, file, collection));
    strictEqual(await depot.count(collection), records);
    return rate;
  }
}

/**
 * @param {number} batch
 * @returns {Entry[]}
 */
function entriesOf(batch) {
  return Array.from({ length: BATCH_SIZE }, (_, i) => batch * BATCH_SIZE + i).map(n => [idOf(n), shipmentOf(n)]);
}

/**
 * @param {Format} format
 * @param {number} records
 */
function textOf(format, records) {
  const shipments = Array.from({ length: records }, (_, number) => ({ _id: idOf(number), ...shipmentOf(number) }));
  if (format === 'ndjson') {
    return shipments.map(shipment => `${JSON.stringify(shipment)}\n`).join('');
  }

  const rows = shipments.map(({ parcels, to, ...rest }) => ({ ...rest, ...to, sku: parcels[0].sku }));
  const cellOf = (/** @type {unknown} */ value) => String(value).includes(',') ? `"${value}"` : value;
  return [Object.keys(rows[0]), ...rows.map(Object.values)].map(cells => `${cells.map(cellOf).join()}\n`).join('');
}

/**
 * @param {Depot} depot
 * @param {number} matches
 */
async function listSorted(depot, matches) {
  const start = performance.now();
  let count = 0;
  let previous = Infinity;
  for await (const item of depot.listHeaviestFirst(ONE_CARRIER)) {
    ok(depot.gramsOf(item) <= previous);
    previous = depot.gramsOf(item);
    if (++count % 100 === 0 && performance.now() - start > LIST_TIME) {
      return 1_000 * count / (performance.now() - start);
    }
  }

  strictEqual(count, matches);
  return 1_000 * count / (performance.now() - start);
}

/** @param {AsyncIterable<unknown>} items */
async function lengthOf(items) {
  let length = 0;
  for await (const item of items) {
    length += item ? 1 : 0;
  }

  return length;
}

/**
 * Returns the documents a second.
 * @param {number} documents
 * @param {() => Promise<unknown>} work
 */
async function rateOf(documents, work) {
  const start = performance.now();
  await work();
  return 1_000 * documents / (performance.now() - start);
}
