// Assertions and waits that work in Node.js and in a browser, which has no node:assert.

/**
 * Fails unless both values have the same JSON.
 * @param {unknown} actual
 * @param {unknown} expected
 * @param {string} [message]
 */
export function same(actual, expected, message = 'The values differ.') {
  if (JSON.stringify(actual) !== JSON.stringify(expected)) {
    throw new Error(`${message}\n  actual:   ${JSON.stringify(actual)}\n  expected: ${JSON.stringify(expected)}`);
  }
}

/**
 * Returns the error of a call, and fails if the call succeeds.
 * @param {Promise<unknown>} call
 * @returns {Promise<any>}
 */
export async function refused(call) {
  let value;
  try {
    value = await call;
  } catch (error) {
    return error;
  }

  throw new Error(`The call was not refused, and returned ${JSON.stringify(value)}.`);
}

/** @param {number} milliseconds */
export function sleep(milliseconds) {
  return new Promise(resolve => setTimeout(resolve, milliseconds));
}

/**
 * Waits for a condition. The test's time limit is the deadline.
 * @param {() => unknown} condition
 */
export async function until(condition) {
  while (!await condition()) {
    await sleep(10);
  }
}

/**
 * @template T
 * @param {AsyncIterable<T>} items
 */
export async function toArray(items) {
  const all = [];
  for await (const item of items) {
    all.push(item);
  }

  return all;
}
