// The operators of modify(). They only record their operands: translation.js checks those, because it knows their path.

/** The result of an operator. No JSON can be parsed into one, so a stranger's value is never taken for an operator. */
export class FieldUpdate {
  /**
   * @param {string} operator the function's name
   * @param {unknown[]} operands
   */
  constructor(operator, operands) {
    this.operator = operator;
    this.operands = operands;
  }

  /** Refuses to become a part of a value, a patch or a filter. As a field, it is also copied by a spread. */
  toJSON = () => {
    throw new TypeError(
      `${this.operator}() is an operator of modify(), and cannot be a part of a value, a patch or a filter. `
      + "Write it directly after a path: modify(id, { 'stock.lamps': inc(1) }).");
  };
}

/**
 * @param {string} name
 * @param {0 | 1} [count] the number of its arguments; by default any
 * @returns {(...operands: unknown[]) => FieldUpdate}
 */
function updateOperator(name, count) {
  return (...operands) => {
    if (count !== undefined && operands.length !== count) {
      throw new TypeError(`${name}() takes ${count === 0 ? 'no' : 'one'} argument, but has ${operands.length}.`);
    }

    return new FieldUpdate(name, operands);
  };
}

export const unset = updateOperator('unset', 0);
export const setOnInsert = updateOperator('setOnInsert', 1);
export const renameFrom = updateOperator('renameFrom', 1);

export const inc = updateOperator('inc', 1);
export const min = updateOperator('min', 1);
export const max = updateOperator('max', 1);

export const push = updateOperator('push');
export const addToSet = updateOperator('addToSet');
export const pull = updateOperator('pull', 1);
export const pullWhere = updateOperator('pullWhere', 1);
