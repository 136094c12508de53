// The two forms in which a query is sent. Pages and steps work on its parameters, and do not know the form.

import { withQuery } from '../arguments/query.js';
import { writeRequest } from './writing.js';

/** @import { Options, Parameter, QueryRoute } from '../types.js' */

/** The parameters whose values are JSON text already. */
const JSON_PARAMETERS = ['where', 'patch', 'update', 'upsert', 'all', 'preview'];

const NUMBER_PARAMETERS = ['limit', '.limit', '.offset'];

/**
 * Returns a route that takes its query in the URL.
 * @param {'GET' | 'POST' | 'PATCH' | 'DELETE'} method
 * @param {string} path
 * @param {string} [body]
 * @returns {QueryRoute}
 */
export function urlRoute(method, path, body) {
  return {
    path,
    request(parameters, options) {
      const target = withQuery(path, parameters);
      if (method !== 'GET') {
        return writeRequest(method, target, body, options);
      }

      return { method, path: target, options };
    },
  };
}

/**
 * Returns a route that takes its query as a JSON object in the body of a POST.
 * @param {string} path
 * @returns {QueryRoute}
 */
export function bodyRoute(path) {
  return {
    path,
    request(parameters, { '.at': at, expires, ...options }) {
      const fields = [...parameters, ['.at', at], ['expires', expires]]
        .filter(/** @returns {parameter is Parameter} */ parameter => parameter[1] !== undefined)
        .map(fieldText);
      return writeRequest('POST', path, `{${fields.join(',')}}`, options);
    },
  };
}

/** @param {Parameter} parameter */
function fieldText([name, value]) {
  const typed = NUMBER_PARAMETERS.includes(name) ? Number(value) : value;
  const text = JSON_PARAMETERS.includes(name) ? value : JSON.stringify(typed);
  return `"${name.replace(/^\./, '')}":${text}`;
}
