// Measures the plan that MongoBenchmark passes as JSON. Prints each row's rates, by round and side, as JSON.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ReplicaStore as FetchingStore } from 'restreplicas';
import * as client from 'restreplicas/node';
import { initiateReplicaSet, mongoShop, ourShop } from './contestants.mjs';
import { ourDepot } from './depots.mjs';
import { measureNewCollection } from './new-collection.mjs';
import { callsFor, compareAnswers, idOf, orderOf, orderWithLinesOf } from './orders.mjs';
import { prepareTasks } from './tasks.mjs';
import { prepareArchives } from './whole-answers.mjs';
import { workerRounds } from './workers.mjs';

/** @import { Shop } from './contestants.mjs' */
/** @typedef {{ word: string, call: string, callers: number, group: string }} Row */

/**
 * @typedef {object} Plan
 * @property {string[]} nodes
 * @property {string[]} tool The words that start the tool.
 * @property {string[] | null} otherNodes The cluster of another build.
 * @property {string[]} otherTool
 * @property {string | null} otherClient The URL of that build's node.js.
 * @property {string[]} mongoHosts
 * @property {number} documents
 * @property {number} rounds
 * @property {number} milliseconds The time of each side in each round.
 * @property {Row[]} rows
 */

const BATCH_SIZE = 1_000;
const CALLS_WITH_LINES = ['product', 'sales'];

/** MongoDB's default reads are not linearizable either. */
const SESSION_READS = /** @type {const} */ ({ consistency: 'session' });

/** @type {Plan} */
const plan = JSON.parse(process.argv[2]);
const mongo = await mongoShop(await initiateReplicaSet(plan.mongoHosts));
const ours = ourShop(new client.ReplicaStore(plan.nodes, SESSION_READS));
const fetching = ourShop(new FetchingStore(plan.nodes, SESSION_READS));
const otherBuilds = plan.otherNodes ? [ourShop(new client.ReplicaStore(plan.otherNodes, SESSION_READS))] : [];

/** In the order of MongoSide. */
const sides = [mongo, ours, fetching, ...otherBuilds];

/** One side for each cluster. */
const stores = [mongo, ours, ...otherBuilds];
try {
  await measureEverydayRows(plan.rows.filter(row => row.group === 'everyday'));
  await measureWorkers(plan.rows.filter(row => row.group === 'workers'));
  await measureWholeAnswers(plan.rows.filter(row => row.group === 'whole'));
  await measureTasks(plan.rows.filter(row => row.group === 'tasks'));
  await measureNewCollections(plan.rows.filter(row => row.group === 'indexes'));
} finally {
  await mongo.close();
}

/** @param {Row[]} rows */
async function measureEverydayRows(rows) {
  if (!rows.length) {
    return;
  }

  for (const shop of stores) {
    await shop.createIndexes();
    await shop.createCounter();
  }

  const loading = await load();
  if (rows.some(row => CALLS_WITH_LINES.includes(row.call))) {
    await loadWithLines();
  }

  const calls = callsFor(plan.documents);
  for (const { word, call, callers } of rows) {
    await compareAnswers(sides, plan.documents, call);
    const measureShop = (/** @type {Shop} */ shop) => measure(() => calls[call](shop), callers);
    const rounds = call === 'load' ? [loading] : await takeTurns(sides, measureShop);
    console.log(JSON.stringify({ word, rounds }));
  }
}

/** @param {Row[]} rows */
async function measureWorkers(rows) {
  for (const { word, call, callers } of rows) {
    await Promise.all(stores.map(shop => shop.workshop.createIndexes()));
    printByStore(word, await takeTurns(stores, shop => workerRounds[call](shop.workshop, callers)));
  }
}

/** @param {Row[]} rows */
async function measureWholeAnswers(rows) {
  if (!rows.length) {
    return;
  }

  const measureCall = await prepareArchives(stores.map(shop => shop.archive), plan);
  for (const { word, call } of rows) {
    printByStore(word, await measureCall(call));
  }
}

/** @param {Row[]} rows */
async function measureTasks(rows) {
  if (!rows.length) {
    return;
  }

  const depots = [mongo.depot, ourDepot(client, plan.nodes, plan.tool)];
  if (plan.otherNodes) {
    depots.push(ourDepot(plan.otherClient ? await import(plan.otherClient) : client, plan.otherNodes, plan.otherTool));
  }

  const folder = await mkdtemp(join(tmpdir(), 'restreplicas-bench-'));
  try {
    const rounds = await prepareTasks(depots, plan.documents, folder);
    for (const { word, call, callers } of rows) {
      printByStore(word, await takeTurns(depots, depot => rounds[call](depot, each => measure(each, callers))));
    }
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** @param {Row[]} rows */
async function measureNewCollections(rows) {
  if (!rows.length) {
    return;
  }

  const results = [];
  for (const shop of stores) {
    results.push(await measureNewCollection(shop.archive, plan.documents));
  }

  for (const { word, call } of rows) {
    printByStore(word, [results.map(rates => rates[call])]);
  }
}

/**
 * Prints a row that was measured once for each cluster. The other side gets the rate 0.
 * @param {string} word
 * @param {number[][]} byStore the rates, by round and cluster
 */
function printByStore(word, byStore) {
  const rounds = byStore.map(rates => sides.map(side => rates[stores.indexOf(side)] ?? 0));
  console.log(JSON.stringify({ word, rounds }));
}

/**
 * Stores all orders in all stores, which take turns by the batch, and returns the documents a second of each side.
 * Our two sides share a cluster, so each of them loads every other batch.
 */
async function load() {
  const spent = sides.map(() => ({ documents: 0, milliseconds: 0 }));
  for (let batch = 0; batch < plan.documents / BATCH_SIZE; batch++) {
    /** @type {Parameters<Shop['load']>[0]} */
    const orders = numbersOf(batch).map(number => [idOf(number), orderOf(number, plan.documents)]);
    for (const shop of [batch % 2 === 0 ? ours : fetching, mongo, ...otherBuilds]) {
      const side = sides.indexOf(shop);
      const start = performance.now();
      await shop.load(orders);
      spent[side].milliseconds += performance.now() - start;
      spent[side].documents += BATCH_SIZE;
    }
  }

  return spent.map(({ documents, milliseconds }) => 1_000 * documents / milliseconds);
}

async function loadWithLines() {
  for (let batch = 0; batch < plan.documents / BATCH_SIZE; batch++) {
    /** @type {Parameters<Shop['loadWithLines']>[0]} */
    const orders = numbersOf(batch).map(number => [idOf(number), orderWithLinesOf(number, plan.documents)]);
    await Promise.all(stores.map(shop => shop.loadWithLines(orders)));
  }
}

/** @param {number} batch */
function numbersOf(batch) {
  return Array.from({ length: BATCH_SIZE }, (_, i) => batch * BATCH_SIZE + i);
}

/**
 * Returns the calls a second, by round and side. Another side begins each round, and the first round is not counted.
 * @template T
 * @param {T[]} shops
 * @param {(shop: T) => Promise<number>} measureShop
 */
async function takeTurns(shops, measureShop) {
  const rounds = [];
  for (let round = 0; round <= plan.rounds; round++) {
    const rates = shops.map(() => 0);
    for (let turn = 0; turn < shops.length; turn++) {
      const side = (round + turn) % shops.length;
      rates[side] = await measureShop(shops[side]);
    }

    rounds.push(rates);
  }

  return rounds.slice(1);
}

/**
 * Returns the calls a second. The time counts until the last call has ended.
 * @param {() => Promise<unknown>} call
 * @param {number} callers each makes one call at a time
 */
async function measure(call, callers) {
  const start = performance.now();
  let calls = 0;
  await Promise.all(Array.from({ length: callers }, async () => {
    while (performance.now() - start < plan.milliseconds) {
      await call();
      calls++;
    }
  }));
  return 1_000 * calls / (performance.now() - start);
}
