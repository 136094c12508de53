import { checkApiKey } from '../arguments/checks.js';
import { createName } from '../arguments/names.js';
import { Call } from './call.js';
import { Discovery } from './discovery.js';
import { KnownNodes } from './nodes.js';
import { Session } from './session.js';

/** @import { Options, StoreRequest, Transport } from '../types.js' */

const DEFAULT_TIMEOUT = 30_000;
const DEFAULT_NODE_TIMEOUT = 1_000;

/** What all calls of a store share: its settings, the nodes and the session. */
export class Connection {
  #options;
  #getApiKey;
  session = new Session();

  /**
   * @param {string[]} addresses
   * @param {Transport} transport
   * @param {Options} options the store's
   * @param {() => unknown} getApiKey programs may replace the key at any time
   */
  constructor(addresses, transport, options, getApiKey) {
    this.#options = options;
    this.#getApiKey = getApiKey;
    this.transport = transport;
    this.timeout = options.timeout ?? DEFAULT_TIMEOUT;
    this.nodeTimeout = options.nodeTimeout ?? DEFAULT_NODE_TIMEOUT;
    this.nodes = new KnownNodes(addresses);
    this.discovery = new Discovery(this.nodes, transport, this.nodeTimeout);
  }

  /**
   * Returns the options of a program's read with the store's consistency, unless they name a freshness or a time.
   * The client's own reads do not use it.
   * @param {Options} options
   * @returns {Options}
   */
  withConsistency(options) {
    const own = options.consistency ?? options.maxStaleness ?? options.minPosition ?? options['.at'];
    return own === undefined ? { ...options, consistency: this.#options.consistency ?? 'linearizable' } : options;
  }

  /**
   * Returns the final reply to a request. Throws a ReplicaStoreError if that is a refusal, or there is none in time.
   * @param {StoreRequest} request
   */
  send(request) {
    return new Call(this, request).run();
  }

  /**
   * Returns the JSON of the reply to a request, and reports its hint. Not for documents, whose members are their own.
   * @param {StoreRequest} request
   */
  async read(request) {
    const body = (await this.send(request)).json();
    this.reportHint(body);
    return body;
  }

  /**
   * Passes the hint of a response to the program, and returns it.
   * @param {{ hint?: string } | null} body
   */
  reportHint(body) {
    const hint = body?.hint;
    try {
      if (hint) {
        this.#options.onHint?.(hint);
      }
    } catch (error) { // the call has succeeded, and may have written
      console.error('The onHint of a ReplicaStore has failed.', error);
    }

    return hint;
  }

  /**
   * Returns the headers for all attempts of a request. With its idempotency key, a write is applied only once.
   * @param {StoreRequest} request
   * @param {boolean} isWrite
   */
  headersOf({ options, headers }, isWrite) {
    /** @type {Record<string, string>} */
    const own = {};
    const apiKey = checkApiKey(this.#getApiKey());
    if (apiKey !== undefined) {
      own['x-api-key'] = apiKey;
    }

    if (isWrite) {
      own['idempotency-key'] = options.idempotencyKey ?? createName();
    }

    const actor = options.actor ?? this.#options.actor;
    if (isWrite && actor !== undefined) {
      own['replica-actor'] = encodeURIComponent(actor);
    }

    return Object.assign(own, headers);
  }
}
