// A thread that writes at random times, without waiting for earlier writes. The load's event loop does not delay it.
// At a message, it ends, and posts the latencies in milliseconds, from when each write was due.
import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort } from 'node:worker_threads';
import { openStore, randomUpdate } from './step.mjs';

const WRITES_PER_SECOND = 100;

const port = /** @type {import('node:worker_threads').MessagePort} */ (parentPort);
const ended = new AbortController();
port.once('message', () => ended.abort());

const store = await openStore();
await store.put(randomUpdate());
port.postMessage('connected');

const writes = [];
for (let due = performance.now(); !ended.signal.aborted; due += randomPause()) {
  if (due > performance.now()) {
    await sleep(due - performance.now());
  }

  const start = Math.min(due, performance.now());
  writes.push(store.put(randomUpdate()).then(() => performance.now() - start));
}

port.postMessage(await Promise.all(writes));
await store.close();

function randomPause() {
  return -1_000 * Math.log(1 - Math.random()) / WRITES_PER_SECOND;
}
