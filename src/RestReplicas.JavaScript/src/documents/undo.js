// The name by which one request is undone.

import { checkMoment, checkText } from '../arguments/checks.js';
import { isRecord } from '../arguments/values.js';

/**
 * Adds the name to a result. It is not enumerable, because programs compare whole results.
 * @template {object} Result
 * @param {Result} result
 * @param {string | undefined} request
 * @returns {Result}
 */
export function withRequest(result, request) {
  return Object.defineProperty(result, 'request', { value: request, writable: true, configurable: true });
}

/**
 * Returns a sentence and a space for an error's message, or nothing if the request has no name.
 * @param {string | undefined} request
 */
export function undoAdvice(request) {
  return request === undefined ? '' : `To undo the changes, call restore({ request: '${request}' }). `;
}

/**
 * Returns the parameter for the first argument of restore.
 * @param {unknown} target a time, the name of a request, or an object with that name
 * @returns {Record<string, string>}
 */
export function restoreTarget(target) {
  if (typeof target === 'string' && /^[es]\d+\.\d+$/.test(target)) {
    return { '.request': target };
  }

  if (!isRecord(target) || 'toJSON' in target) {
    return { '.at': checkMoment(target, 'The time to restore') };
  }

  if (target.request === undefined) {
    throw new TypeError(
      'restore takes a time, or { request }. A result has no request if nothing was changed, '
      + 'or if it was copied without that property.');
  }

  return { '.request': checkText(target.request, "The request's name") };
}
