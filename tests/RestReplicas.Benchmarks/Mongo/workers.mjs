// A job queue, and counters that create themselves, on RestReplicas and on MongoDB.
import { deepStrictEqual } from 'node:assert';
import { inc } from 'restreplicas';

/** @import { Db } from 'mongodb' */
/** @import { ReplicaStore } from 'restreplicas' */
/** @typedef {{ state: string, priority: number, number: number }} Job */

/**
 * @typedef {object} Workshop
 * @property {() => Promise<unknown>} createIndexes
 * @property {(jobs: Job[]) => Promise<unknown>} add
 * @property {() => Promise<number>} claim Returns the job's number.
 * @property {(name: string) => Promise<number>} count Returns the counter's new value.
 */

const CALLS = 5_000;
const COUNTERS = 100;
const BATCH_SIZE = 1_000;
const WAITING = { state: 'waiting' };
const START = { $set: { state: 'running' }, $inc: { tries: 1 } };
const ADD_ONE = { $inc: { n: 1 } };
const NUMBERS = Array.from({ length: CALLS }, (_, number) => number);

/**
 * Each function measures one round, checks its results, and returns the calls a second.
 * @type {Record<string, (workshop: Workshop, callers: number) => Promise<number>>}
 */
export const workerRounds = {
  async claim(workshop, callers) {
    const jobs = NUMBERS.map(number => ({ ...WAITING, priority: number % 10, number }));
    for (let first = 0; first < CALLS; first += BATCH_SIZE) {
      await workshop.add(jobs.slice(first, first + BATCH_SIZE));
    }

    return measure(() => workshop.claim(), callers);
  },
  upsert(workshop, callers) {
    const round = crypto.randomUUID();
    return measure(async call => {
      const counter = call % COUNTERS;
      return (await workshop.count(`${round}-${counter}`) - 1) * COUNTERS + counter;
    }, callers);
  },
};

/**
 * @param {(call: number) => Promise<number>} call must return each number below CALLS once
 * @param {number} callers
 */
async function measure(call, callers) {
  /** @type {number[]} */
  const results = [];
  let next = 0;
  const start = performance.now();
  await Promise.all(Array.from({ length: callers }, async () => {
    while (next < CALLS) {
      results.push(await call(next++));
    }
  }));
  const rate = 1_000 * CALLS / (performance.now() - start);
  deepStrictEqual(results.sort((first, second) => first - second), NUMBERS);
  return rate;
}

/**
 * @param {ReplicaStore} store
 * @returns {Workshop}
 */
export function ourWorkshop(store) {
  const jobs = store.collection('jobs');
  const tallies = store.collection('tallies');
  return {
    async createIndexes() {
      await jobs.putIndex('next', ['state', 'priority']);
      await tallies.putIndex('name', { paths: ['name'], unique: true });
    },
    add: some => some.reduce((batch, job) => batch.add(jobs, crypto.randomUUID(), job), store.batch()).execute(),
    async claim() {
      const job = await jobs.where(WAITING).modifyFirst({ state: 'running', tries: inc(1) }, { sort: '-priority' });
      return job?.value.number;
    },
    count: async name => (await tallies.where({ name }).modifyFirst({ n: inc(1) }, { upsert: true })).value.n,
  };
}

/**
 * @param {Db} database
 * @returns {Workshop}
 */
export function mongoWorkshop(database) {
  const jobs = database.collection('jobs');
  const tallies = database.collection('tallies');
  const returnDocument = 'after';
  return {
    async createIndexes() {
      await jobs.createIndex({ state: 1, priority: -1 });
      await tallies.createIndex({ name: 1 }, { unique: true });
    },
    add: some => jobs.insertMany(some),
    async claim() {
      return (await jobs.findOneAndUpdate(WAITING, START, { sort: { priority: -1 }, returnDocument }))?.number;
    },
    count: async name => (await tallies.findOneAndUpdate({ name }, ADD_ONE, { upsert: true, returnDocument }))?.n,
  };
}
