/** @param {Promise<unknown>} call @returns {Promise<any>} */
export const refused = call => call.then(value => { throw new Error(`It was not refused: ${JSON.stringify(value)}`); }, error => error);

/** @param {unknown} actual @param {unknown} expected */
export function same(actual, expected, what = '') {
  if (JSON.stringify(actual) !== JSON.stringify(expected)) {
    throw new Error(`${what}\n  is:     ${JSON.stringify(actual)}\n  not as: ${JSON.stringify(expected)}`);
  }
}
