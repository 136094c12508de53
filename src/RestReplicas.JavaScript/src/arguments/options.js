import {
  among, checkActor, checkApiKey, checkBody, checkCount, checkExpiry, checkFunction, checkHeaders, checkIdempotencyKey,
  checkMethod, checkMoment, checkPaths, checkSignal, checkText, checkVersion, milliseconds, orNull,
} from './checks.js';
import { nameText } from './names.js';
import { invalid, isRecord } from './values.js';

/** @import { Check } from './checks.js' */
/** @import { Options } from '../types.js' */
/** @typedef {readonly (keyof Options)[]} OptionNames */

/** @type {OptionNames} */
export const CALL_OPTIONS = ['signal', 'timeout'];

/** @type {OptionNames} */
export const FRESHNESS_OPTIONS = [...CALL_OPTIONS, 'consistency', 'maxStaleness', 'minPosition'];

/** @type {OptionNames} */
export const READ_OPTIONS = [...FRESHNESS_OPTIONS, '.at'];

/** @type {OptionNames} */
export const WRITE_OPTIONS = [...CALL_OPTIONS, 'idempotencyKey', 'acks', 'actor'];

/** @type {OptionNames} */
const STORE_OPTIONS = ['apiKey', 'timeout', 'nodeTimeout', 'fetch', 'actor', 'onHint', 'consistency'];

/** @type {Record<keyof Options, Check>} */
const OPTION_CHECKS = {
  signal: orNull(checkSignal),
  timeout: milliseconds(1),
  consistency: among('session', 'local', 'leader', 'linearizable'),
  maxStaleness: milliseconds(0),
  minPosition: checkVersion,
  '.at': checkMoment,
  ifVersion: (value, subject) => value === null ? null : checkVersion(value, subject),
  idempotencyKey: orNull((value, subject) => value === '' ? undefined : checkIdempotencyKey(value, subject)),
  acks: among('majority', 'all'),
  actor: orNull(checkActor),
  expires: checkExpiry,
  limit: checkCount,
  pageSize: checkCount,
  sort: checkPaths,
  fields: checkPaths,
  omit: checkPaths,
  offset: checkCount,
  cursor: orNull(checkText),
  count: among(true, false),
  group: checkPaths,
  sum: checkPaths,
  min: checkPaths,
  max: checkPaths,
  avg: checkPaths,
  zone: checkText,
  until: checkMoment,
  preview: among(true, false),
  all: among(true, false),
  allowIncomplete: among(true, false),
  upsert: among(true, false),
  where: filter => filter, // filterText checks it
  undoable: among(true, false),
  since: orNull((value, subject) => value === 0 || value === 'now' ? String(value) : checkVersion(value, subject)),
  id: nameText,
  idPrefix: checkText,
  includePrevious: among(true, false),
  include: checkText,
  method: checkMethod,
  headers: orNull(checkHeaders),
  body: orNull(checkBody),
  wait: milliseconds(0),
  ttl: milliseconds(1_000),
  collection: nameText,
  holder: checkText,
  onError: checkFunction,
  stopTimeout: milliseconds(0),
  slowHandlerTime: milliseconds(1),
  allowReplay: among(true, false),
  onStatus: checkFunction,
  onContact: checkFunction,
  apiKey: checkApiKey,
  nodeTimeout: milliseconds(1),
  fetch: checkFunction,
  onHint: checkFunction,
};

/**
 * Returns the options of a call, without those that are undefined. An unknown option is an error, because the program
 * may rely on it: a misspelt ifVersion would overwrite a document.
 * @param {unknown} given
 * @param {OptionNames} names the options that the call takes
 * @returns {Options}
 */
export function checkOptions(given, names) {
  /** @type {Record<string, unknown>} */
  const options = {};
  const record = optionsRecord(given);
  for (const name in record) {
    const known = names.find(each => each === name);
    if (record[name] === undefined) {
      continue;
    }

    if (name === 'limit' && names.includes('pageSize')) {
      throw limitOfList();
    }

    if (!known) {
      throw new TypeError(`'${name}' is not an option of this call. It takes: ${names.join(', ')}.`);
    }

    options[name] = OPTION_CHECKS[known](record[name], `The option '${name}'`);
  }

  return options;
}

/** Returns the error for a limit in a call that reads all pages. */
export function limitOfList() {
  return new TypeError(
    "This call yields all results, so it takes no 'limit'. For the first few, use page(), or leave the loop. "
    + "To say how many are fetched at a time, pass 'pageSize' in the call's options, after any filter.");
}

/**
 * Returns the options of a store. Programs pass their whole settings here, so other members are ignored, unless one is
 * another spelling of an option.
 * @param {unknown} given
 */
export function checkStoreOptions(given) {
  const simplified = (/** @type {string} */ name) => name.toLowerCase().replace(/[-_]/g, '');
  const meant = Object.entries(optionsRecord(given))
    .filter(([name]) => STORE_OPTIONS.some(known => simplified(known) === simplified(name)));
  return checkOptions(Object.fromEntries(meant), STORE_OPTIONS);
}

/**
 * Returns the options of a feed. An undefined filter is an error, because it would select everybody's changes.
 * @param {unknown} given
 */
export function checkFeedOptions(given) {
  const record = optionsRecord(given);
  const missing = ['id', 'idPrefix'].find(name => name in record && record[name] === undefined);
  if (missing) {
    throw invalid(`The option '${missing}'`, undefined, 'Pass a string, or leave the option out for all changes.');
  }

  return checkOptions(record, [...FRESHNESS_OPTIONS, 'since', 'id', 'idPrefix', 'includePrevious']);
}

/**
 * Returns the options of add, with its condition.
 * @param {Options} options
 * @returns {Options}
 */
export function forNewDocument(options) {
  if (typeof options.ifVersion === 'string') {
    throw new TypeError("add stores only new documents, so it takes no 'ifVersion'. Use put.");
  }

  return { ...options, ifVersion: null };
}

/**
 * Returns the options of modify. A document that must have a version is never created.
 * @param {Options} options
 * @returns {Options}
 */
export function forModification(options) {
  if (options.ifVersion === null) {
    throw new TypeError("modify takes no 'ifVersion: null'. To store only a new document, use add.");
  }

  return { ...options, upsert: options.upsert && options.ifVersion === undefined };
}

/** @param {unknown} given */
function optionsRecord(given) {
  const record = given ?? {};
  if (!isRecord(record)) {
    throw invalid('The argument for the options', given, 'Pass a plain object, such as { timeout: 5000 }.');
  }

  return record;
}
