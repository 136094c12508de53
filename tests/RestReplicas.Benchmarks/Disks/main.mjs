// Does the step that DiskBenchmark passes as JSON. A measuring step prints its result as JSON.
import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { initiateReplicaSet } from '../Mongo/contestants.mjs';
import { idOf, orderWithLinesOf } from '../Mongo/orders.mjs';
import { mongoStore, ourStore } from './stores.mjs';

/** @import { BulkChanges, Entry } from './stores.mjs' */

/**
 * @typedef {object} Step
 * @property {'prepare' | 'measure' | 'undo'} phase
 * @property {string} row
 * @property {string[]} members
 * @property {boolean} isMongo
 * @property {number} documents
 * @property {boolean} hasRandomIds
 * @property {number} seconds The duration of a row that has no end of its own.
 * @property {number} run
 * @property {string} expiresAt When the orders of the row `expiry` expire.
 */

const BATCH_SIZE = 1_000;
const USERS_PER_SECOND = 100;
const UPDATERS = 64;

/** More than one run imports. */
const IMPORTED_PER_RUN = 2_000_000;

/** @type {Step} */
const step = JSON.parse(process.argv[2]);

/** Bulk changes take the first fifth of the orders, and users write the others. */
const fifth = step.documents / 5;
const endOfFifth = orderWithLinesOf(fifth, step.documents).at;

if (step.isMongo && step.row === 'load' && step.phase === 'prepare') {
  await initiateReplicaSet(step.members);
}

const store = step.isMongo ? await mongoStore(step.members) : ourStore(step.members);
const bulk = /** @type {BulkChanges} */ (store.bulk);

/**
 * `measure` returns the number of documents that it has handled.
 * @type {Record<string, { prepare?: () => unknown, measure: () => Promise<number>, undo?: () => unknown }>}
 */
const rows = {
  load: {
    prepare: () => Promise.all([store.createIndex('customer', false), store.createIndex('at', false)]),
    measure: () => load(0, step.documents),
  },
  idle: { measure: () => sleep(1_000 * step.seconds, 0) },
  updates: { measure: () => repeat(UPDATERS, () => store.put(randomUpdate()).then(() => 1)) },
  import: { measure: importBatches },
  patch: { measure: async () => expectFifth(await bulk.patchBefore(endOfFifth)) },
  delete: { measure: async () => expectFifth(await bulk.deleteBefore(endOfFifth)), undo: () => load(0, fifth) },
  expiry: {
    prepare: () => load(0, fifth, new Date(step.expiresAt)),
    measure: () => bulk.waitForRemovals(fifth).then(() => fifth),
    undo: () => load(0, fifth),
  },
  index: indexRow('total', false),
  unique: indexRow('name', true),
};

try {
  await (step.phase === 'measure' ? measure(rows[step.row].measure) : rows[step.row][step.phase]?.());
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

/** @param {() => Promise<number>} work */
async function measure(work) {
  const before = await store.readCounters();
  const ended = new AbortController();
  const users = step.row === 'load' ? Promise.resolve([0]) : writeAsUsers(ended.signal);
  const start = step.row === 'expiry' ? Date.parse(step.expiresAt) : Date.now();
  const documents = await work().finally(() => ended.abort());
  const seconds = (Date.now() - start) / 1_000;
  const latencies = (await users).sort((a, b) => a - b);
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
 * Writes at random times, without waiting for earlier writes. Returns the latencies, from when each write was due.
 * @param {AbortSignal} ended
 */
async function writeAsUsers(ended) {
  const writes = [];
  for (let due = performance.now(); !ended.aborted; due -= 1_000 * Math.log(1 - Math.random()) / USERS_PER_SECOND) {
    await sleep(Math.max(0, due - performance.now()));
    const start = Math.min(due, performance.now());
    writes.push(store.put(randomUpdate()).then(() => performance.now() - start));
  }

  return Promise.all(writes);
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
 * @param {number} number
 * @returns {Entry}
 */
function entryOf(number) {
  const id = step.hasRandomIds ? createHash('md5').update(idOf(number)).digest('hex') : idOf(number);
  return [id, orderWithLinesOf(number, step.documents)];
}

/** @returns {Entry} */
function randomUpdate() {
  const [id, order] = entryOf(fifth + Math.floor(Math.random() * (step.documents - fifth)));
  return [id, { ...order, total: Math.floor(Math.random() * 1e9) / 100 }];
}

/** @param {number} changed */
function expectFifth(changed) {
  if (changed !== fifth) {
    throw new Error(`${changed} orders were changed, not ${fifth}.`);
  }

  return changed;
}
