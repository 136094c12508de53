import { checkAddresses } from './arguments/addresses.js';
import {
  checkFeedOptions, checkOptions, checkStoreOptions, FRESHNESS_OPTIONS, READ_OPTIONS,
} from './arguments/options.js';
import { readQuery, withParameters, withQuery } from './arguments/query.js';
import { invalid, wellFormed } from './arguments/values.js';
import { ReplicaBatch } from './batch.js';
import { Connection } from './cluster/connection.js';
import { lacksFreshness } from './cluster/parameters.js';
import { ReplicaCollection } from './collection.js';
import { followChanges, readPosition } from './documents/feed.js';
import { Updater } from './documents/update.js';
import { acquireLease } from './lease/acquiring.js';
import { runAsLeader } from './lease/leading.js';
import { bindMethods } from './shared/binding.js';
import { FetchTransport } from './transports/fetch.js';

/** @import * as api from '../restreplicas.js' */
/** @import { OptionNames } from './arguments/options.js' */
/** @import { StoreRequest, Transport } from './types.js' */

/** Parameters of routes, which fetch and read take as options, too. */
const ROUTE_PARAMETERS = /** @type {const} */ ([
  'limit', 'cursor', 'sort', 'fields', 'group', 'sum', 'min', 'max', 'since', 'include', 'all', 'preview',
]);

/** @type {OptionNames} */
const FETCH_OPTIONS = [
  ...READ_OPTIONS, 'method', 'headers', 'body', 'wait', 'idempotencyKey', 'acks', 'actor', 'expires',
  ...ROUTE_PARAMETERS,
];

/** @implements {api.ReplicaStore} */
export class ReplicaStore {
  #connection;
  #updater;

  /**
   * @param {unknown} nodes
   * @param {unknown} [options]
   * @param {Transport} [transport] in place of the global fetch; restreplicas/node passes one
   */
  constructor(nodes, options, transport) {
    const addresses = checkAddresses(nodes);
    const checked = checkStoreOptions(options);
    const chosen = transport && !checked.fetch ? transport : new FetchTransport(checked.fetch);
    let { apiKey } = checked;
    Object.defineProperty(this, 'apiKey', { // an accessor, so that neither a log nor JSON shows the key
      get: () => apiKey,
      set(key) {
        apiKey = key;
      },
    });
    this.#connection = new Connection(addresses, chosen, checked, () => apiKey);
    this.#updater = new Updater(this.#connection);
    bindMethods(this, ReplicaStore);
  }

  /** @param {string} name */
  collection(name) {
    return new ReplicaCollection(this.#connection, this.#updater, name);
  }

  /**
   * @param {string} name
   * @returns {any} the same object as collection() returns; only its declaration differs
   */
  typedCollection(name) {
    return this.collection(name);
  }

  batch() {
    return new ReplicaBatch(this.#connection);
  }

  /** Returns the same object as batch(); only its declaration differs. */
  typedBatch() {
    return this.batch();
  }

  /** @type {api.ReplicaStore['lease']} */
  lease(name, options) {
    return acquireLease(this.#connection, name, options);
  }

  /** @type {api.ReplicaStore['lead']} */
  lead(name, work, options) {
    return runAsLeader(this.#connection, name, work, options);
  }

  /** @type {api.ReplicaStore['changes']} */
  changes(options) {
    return followChanges(this.#connection, '/v1', checkFeedOptions(options));
  }

  /** @type {api.ReplicaStore['getPosition']} */
  async getPosition(options) {
    return readPosition(this.#connection, '/v1', checkOptions(options, FRESHNESS_OPTIONS));
  }

  /** @type {api.ReplicaStore['fetch']} */
  async fetch(path, options) {
    const request = await this.#routeRequest(path, options);
    return (await this.#connection.send({ ...request, wantsBytes: true, accepts: () => true })).toResponse();
  }

  /** @type {api.ReplicaStore['read']} */
  async read(path, options) {
    return (await this.#connection.send(await this.#routeRequest(path, options))).json();
  }

  /**
   * @param {unknown} path
   * @param {unknown} options
   */
  async #routeRequest(path, options) {
    const request = await routeRequest(path, options);
    if (!lacksFreshness(request)) {
      return request;
    }

    return { ...request, options: this.#connection.withConsistency(request.options) };
  }
}

/**
 * Returns the request for a route that the program names itself.
 * @param {unknown} path
 * @param {unknown} given the options
 * @returns {Promise<StoreRequest>}
 */
async function routeRequest(path, given) {
  if (typeof path !== 'string' || !path.startsWith('/')) {
    throw invalid('The path', path, "Pass a path that begins with a slash: '/v1/books?author=Snorri'.");
  }

  const options = checkOptions(given, FETCH_OPTIONS);
  const { method = 'GET', headers, wait, body } = options;
  if (body !== undefined && (method === 'GET' || method === 'HEAD')) {
    throw new TypeError(`A ${method} request has no body. Name the method, such as { method: 'PUT' }.`);
  }

  const [route, query] = wellFormed(path, 'The path').split(/\?(.*)/s);
  const more = Object.fromEntries(ROUTE_PARAMETERS.map(name => [name, options[name]?.toString()]));
  return {
    method,
    path: withQuery(route.replace(/[^!-~]|["#<>\\`{}]/gu, encodeURIComponent), withParameters(readQuery(query), more)),
    headers,
    body: typeof body === 'object' && !ArrayBuffer.isView(body) ? new Uint8Array(await body.arrayBuffer()) : body,
    wait,
    options,
  };
}
