// Does the step that DiskBenchmark passes as JSON. A measuring step prints its result as JSON.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { initiateReplicaSet } from '../Mongo/contestants.mjs';
import { entryOf, fifth, openStore, randomUpdate, step } from './step.mjs';

/** @import { BulkChanges } from './stores.mjs' */

const BATCH_SIZE = 1_000;
const UPDATERS = 64;

/** An upper bound for the number of orders that one run imports. */
const IMPORTED_PER_RUN = 2_000_000;

const endOfFifth = entryOf(fifth)[1].at;

if (step.isMongo && step.row === 'load' && step.phase === 'prepare') {
  await initiateReplicaSet(step.members);
}

const store = await openStore();
const bulk = /** @type {BulkChanges} */ (store.bulk);

/**
 * `before` runs just before `measure`, which returns the number of documents that it has handled.
 * @typedef {() => unknown} Step
 * @typedef {{ prepare?: Step, before?: Step, measure: () => Promise<number>, undo?: Step }} Row
 * @type {Record<string, Row>}
 */
const rows = {
  load: {
    prepare: () => Promise.all(step.indexes.map(name => store.createIndex(name, false))),
    measure: () => load(0, step.documents),
  },
  idle: { measure: () => sleep(1_000 * step.seconds, 0) },
  count: { measure: async () => expect(Math.floor(step.documents * 2 / 3), await store.count('paid')) },
  scan: { measure: async () => step.documents * expect(1, await store.countWithName(entryOf(0)[1].name)) },
  updates: { measure: update },
  'scan-updates': { before: () => bulk.scanOnEachNode(), measure: update },
  import: { measure: importBatches },
  patch: { measure: async () => expect(fifth, await bulk.patchBefore(endOfFifth)) },
  delete: { measure: async () => expect(fifth, await bulk.deleteBefore(endOfFifth)), undo: () => load(0, fifth) },
  expiry: {
    prepare: () => load(0, fifth, new Date(step.expiresAt)),
    measure: () => bulk.waitForRemovals(fifth).then(() => fifth),
    undo: () => load(0, fifth),
  },
  index: indexRow('total', false),
  unique: indexRow('name', true),
};

try {
  await (step.phase === 'measure' ? measure(rows[step.row]) : rows[step.row][step.phase]?.());
} finally {
  await store.close();
}

/**
 * @param {string} path
 * @param {boolean} unique
 */
function indexRow(path, unique) {
  return {
    measure: () => store.createIndex(path, unique).then(() => step.documents),
    undo: () => store.deleteIndex(path),
  };
}

/** @param {Row} row */
async function measure(row) {
  await row.before?.();
  const before = await store.readCounters();
  const endUsers = step.row === 'load' ? async () => [0] : await startUsers();
  const start = step.row === 'expiry' ? Date.parse(step.expiresAt) : Date.now();
  const documents = await row.measure();
  const seconds = (Date.now() - start) / 1_000;
  const latencies = (await endUsers()).sort((a, b) => a - b);
  const after = await store.readCounters();
  console.log(JSON.stringify({
    documents,
    seconds,
    elections: after.term - before.term,
    serverErrors: after.serverErrors - before.serverErrors,
    p99Milliseconds: latencies[Math.floor(latencies.length * 0.99)],
    longestMilliseconds: latencies.at(-1),
  }));
}

/**
 * Returns a function that ends the users, and returns the latencies of their writes.
 * @returns {Promise<() => Promise<number[]>>}
 */
async function startUsers() {
  const users = new Worker(new URL('users.mjs', import.meta.url), { argv: process.argv.slice(2) });
  await once(users, 'message');
  return async () => {
    users.postMessage('end');
    return (await once(users, 'message'))[0];
  };
}

/**
 * Returns the sum of the calls' results.
 * @param {number} callers each makes one call at a time
 * @param {() => Promise<number>} call
 */
async function repeat(callers, call) {
  const end = performance.now() + 1_000 * step.seconds;
  let sum = 0;
  await Promise.all(Array.from({ length: callers }, async () => {
    while (performance.now() < end) {
      const result = await call();
      sum += result;
    }
  }));
  return sum;
}

function update() {
  return repeat(UPDATERS, () => store.put(randomUpdate()).then(() => 1));
}

function importBatches() {
  let next = step.documents + step.run * IMPORTED_PER_RUN;
  return repeat(1, () => {
    next += BATCH_SIZE;
    return load(next - BATCH_SIZE, BATCH_SIZE);
  });
}

/**
 * @param {number} first
 * @param {number} count
 * @param {Date} [expires]
 */
async function load(first, count, expires) {
  for (let done = 0; done < count; done += BATCH_SIZE) {
    const length = Math.min(BATCH_SIZE, count - done);
    await store.load(Array.from({ length }, (_, i) => entryOf(first + done + i)), expires);
  }

  return count;
}

/**
 * @param {number} expected
 * @param {number} orders
 */
function expect(expected, orders) {
  if (orders !== expected) {
    throw new Error(`The store reports ${orders} orders, not ${expected}.`);
  }

  return orders;
}
