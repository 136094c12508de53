const MAX_QUOTED_LENGTH = 40;

/**
 * Returns the error for an argument that cannot be sent as it was meant.
 * @param {string} subject the argument, as the beginning of a sentence
 * @param {unknown} value
 * @param {string} advice
 */
export function invalid(subject, value, advice) {
  const isPromise = typeof Object(value).then === 'function';
  return new TypeError(`${subject} is ${describe(value)}. ${isPromise ? 'Await it first.' : advice}`);
}

/**
 * Whether a value is an object whose content is in its members. That of a Map or a Promise is not, and neither is that
 * of an instance that has only private fields.
 * @param {unknown} value
 * @returns {value is Record<string, unknown>}
 */
export function isRecord(value) {
  if (typeof value !== 'object' || value === null || Object.prototype.toString.call(value) !== '[object Object]') {
    return false;
  }

  // Not compared with Object.prototype only, because frames and test runners have their own.
  const prototype = Object.getPrototypeOf(value);
  if (prototype === Object.prototype || prototype === null || Object.getPrototypeOf(prototype) === null) {
    return true;
  }

  const isThenable = 'then' in value && typeof value.then === 'function';
  return !isThenable && (Object.keys(value).length > 0 || !hasInheritedMembers(value));
}

/**
 * Whether a value has the form in which get and getSchema return their content: in `value`, beside its version.
 * @param {unknown} given
 */
export function isReadResult(given) {
  if (!isRecord(given) || !isRecord(given.value) || !Object.hasOwn(given, 'version')) {
    return false;
  }

  const { version } = given;
  return version === undefined || (typeof version === 'string' && /^\d+\.\d+$/.test(version));
}

/**
 * Whether an instance has methods or accessors, which may hide its content. A class that only declares optional fields
 * has none.
 * @param {object} value
 */
function hasInheritedMembers(value) {
  for (let type = Object.getPrototypeOf(value); Object.getPrototypeOf(type); type = Object.getPrototypeOf(type)) {
    if (Reflect.ownKeys(type).some(name => name !== 'constructor')) {
      return true;
    }
  }

  return false;
}

/**
 * Returns what stands for a value in JSON: the result of its toJSON, or else the value. An invalid Date stays as it
 * is, because its toJSON returns null.
 * @param {any} value
 * @param {string} [name] the name of the member, which JSON.stringify passes, too
 * @returns {unknown}
 */
export function afterToJson(value, name = '') {
  const hasMethods = (typeof value === 'object' && value !== null) || typeof value === 'bigint';
  if (!hasMethods || typeof value.toJSON !== 'function') {
    return value;
  }

  const result = value.toJSON(name);
  return result === null && typeof value.toISOString === 'function' ? value : result;
}

/**
 * Throws for a value that is stored as a string whose order is not that of the values: 'PT45M' follows 'PT10H'.
 * @param {unknown} bound
 * @param {string} subject
 */
export function checkOrdered(bound, subject) {
  if (Object.prototype.toString.call(bound) === '[object Temporal.Duration]') {
    const advice = "Store a number, and compare with one: duration.total('seconds').";
    throw invalid(subject, bound, `Durations are stored as strings, which do not sort by length. ${advice}`);
  }
}

/**
 * Returns a text that is sent as UTF-8, which has no code for half of a surrogate pair.
 * @param {string} text
 * @param {string} subject
 */
export function wellFormed(text, subject) {
  if (/\p{Surrogate}/u.test(text)) {
    throw invalid(subject, text, 'It contains half of a surrogate pair: cut strings between whole characters.');
  }

  return text;
}

/** @param {unknown} value */
function describe(value) {
  switch (typeof value) {
    case 'string':
      return JSON.stringify(value.length > MAX_QUOTED_LENGTH ? `${value.slice(0, MAX_QUOTED_LENGTH)}…` : value);
    case 'bigint':
    case 'function':
    case 'symbol':
      return `a ${typeof value}`;
    case 'object':
      return value === null ? 'null' : describeObject(value);
    default:
      return String(value);
  }
}

/** @param {object} value */
function describeObject(value) {
  if (Array.isArray(value)) {
    return value.length === 0 ? 'an empty array' : 'an array';
  }

  if (value instanceof Date && Number.isNaN(value.getTime())) {
    return 'an invalid Date';
  }

  const type = Object.getPrototypeOf(value)?.constructor?.name;
  return typeof type === 'string' && type && type !== 'Object' ? `an instance of ${type}` : 'an object';
}
