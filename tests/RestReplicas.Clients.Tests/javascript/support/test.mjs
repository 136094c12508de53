// node:test with a time limit for every test. In a browser, an import map replaces node:test with page.mjs.
import { test as register } from 'node:test';

/** Generous, because a test on real nodes that takes a second on an idle machine can take twenty on a busy one. */
const LIMIT_SECONDS = 120;

/** How long Node.js may keep running after the last test. */
const EXIT_SECONDS = 20;

/** @type {ReturnType<typeof setTimeout> | undefined} */
let exitTimer;

/**
 * @param {string} name
 * @param {() => Promise<unknown>} body
 */
export function test(name, body) {
  register(name, async () => {
    clearTimeout(exitTimer);
    try {
      await withinLimit(body);
    } finally {
      scheduleExit();
    }
  });
}

/**
 * The option timeout of node:test does not keep the process running. With it, a test that waits for a promise that
 * never settles would cancel all later tests.
 * @param {() => Promise<unknown>} body
 */
async function withinLimit(body) {
  let timer;
  const limit = new Promise((_, reject) => {
    const fail = () => reject(new Error(`The test has not ended within ${LIMIT_SECONDS} seconds.`));
    timer = setTimeout(fail, LIMIT_SECONDS * 1_000);
  });
  try {
    await Promise.race([body(), limit]);
  } finally {
    clearTimeout(timer);
  }
}

/** A failed test may leave a lease that is renewed for ever. */
function scheduleExit() {
  if (!globalThis.process) {
    return;
  }

  exitTimer = setTimeout(() => {
    console.error(`A timer or a connection keeps Node.js running ${EXIT_SECONDS} seconds after the last test.`);
    process.exit(1);
  }, EXIT_SECONDS * 1_000).unref();
}
