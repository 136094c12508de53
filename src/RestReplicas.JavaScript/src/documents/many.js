import { possibleId } from '../arguments/names.js';
import { invalid } from '../arguments/values.js';
import { readAll } from './lists.js';
import { MAX_PAGE_SIZE } from './pages.js';
import { bodyRoute } from './routes.js';

/** @import * as api from '../../restreplicas.js' */
/** @import { Connection } from '../cluster/connection.js' */
/** @import { Options } from '../types.js' */

/**
 * Returns the documents with these ids, each once and in the order of the ids.
 * @param {Connection} connection
 * @param {string} collectionPath
 * @param {Iterable<unknown>} given the ids
 * @param {Options} options
 */
export async function readMany(connection, collectionPath, given, options) {
  if (typeof given !== 'object' || given === null || !(Symbol.iterator in given)) {
    throw invalid('The argument for the ids', given, 'Pass an array or a Set.');
  }

  const ids = [...new Set([...given].map(id => possibleId(id)).filter(id => id !== undefined))];

  /** @type {Map<string, api.Document<any>>} */
  const found = new Map();
  for (let first = 0; first < ids.length; first += MAX_PAGE_SIZE) {
    const where = JSON.stringify({ '.id': { $in: ids.slice(first, first + MAX_PAGE_SIZE) } });
    const route = bodyRoute(`${collectionPath}/_find`);
    for await (const document of readAll(connection, route, [['where', where]], options, { beginsLarge: true })) {
      found.set(document.id, document);
    }
  }

  return ids.map(id => found.get(id)).filter(document => document !== undefined);
}
