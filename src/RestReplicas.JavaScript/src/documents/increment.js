import { invalid, isRecord } from '../arguments/values.js';
import { stringifyJson } from '../shared/numbers.js';
import { pointerTo } from './differences.js';
import { writeRequest } from './writing.js';

/** @import { Connection } from '../cluster/connection.js' */
/** @import { Options } from '../types.js' */

/** Member names separated by dots. A backslash escapes a special character. */
const MEMBER_PATH = /^(?:[^.\\[\]]|\\[\\.[\],$-])+(?:\.(?:[^.\\[\]]|\\[\\.[\],$-])+)*$/;

/**
 * Returns the JSON Patch that adds amounts to members, as text.
 * @param {unknown} amounts by the paths of the members
 */
export function incrementPatch(amounts) {
  if (!isRecord(amounts) || Object.keys(amounts).length === 0) {
    throw invalid('The argument for the amounts', amounts, 'Pass at least one amount by its path: { views: 1 }.');
  }

  const operations = Object.entries(amounts).map(([path, value]) => {
    if (!Number.isFinite(value) && typeof value !== 'bigint') {
      throw invalid(`The amount for '${path}'`, value, 'Pass a finite number.');
    }

    return { op: 'increment', path: pointerOfPath(path), value };
  });
  return stringifyJson(operations);
}

/**
 * Sends a patch, and returns the new version with the content that the patch has made.
 * @param {Connection} connection
 * @param {string} path the document's
 * @param {string} patch
 * @param {Options} options
 * @returns {Promise<{ version: string, value: any }>}
 */
export async function patchAndRead(connection, path, patch, options) {
  const request = writeRequest('PATCH', path, patch, options);
  request.headers.prefer = 'return=representation';
  const reply = await connection.send(request);
  const body = reply.json();

  // A node that cannot return the document names its new version instead, which no document can contain.
  const version = reply.version ?? reply.position;
  const isDocument = version !== undefined && body.version !== version;
  return { version: version ?? body.version, value: isDocument ? body : undefined };
}

/** @param {string} path as in a filter */
function pointerOfPath(path) {
  if (!MEMBER_PATH.test(path)) {
    const advice = "Separate the names of fields with dots: 'stock.lamps'. Write a backslash in a name twice.";
    throw invalid('The path of an amount', path, advice);
  }

  const names = path.match(/(?:[^.\\]|\\.)+/gs) ?? [];
  return names.map(name => pointerTo('', name.replace(/\\(.)/gs, '$1'))).join('');
}
