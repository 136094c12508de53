import { addressOf, isSafeDetour } from '../arguments/addresses.js';
import { attempt } from './attempt.js';

/** @import { HttpResponse, KnownNode, Transport } from '../types.js' */
/** @import { KnownNodes } from './nodes.js' */

const SERVERS_PATH = '/swagger/v1/servers.json';

/** A node asks the others for their addresses, and waits this many milliseconds for one that is frozen. */
const SERVERS_WAIT = 1_000;
const MAX_DISCOVERY_LIMIT = 30_000;

/** Learns the addresses of all nodes in the background, and again with each new leader: one may have been replaced. */
export class Discovery {
  #nodes;
  #transport;
  #firstLimit;
  #limit;
  #retryAt = 0;

  /**
   * The leader at the time of the last request for the addresses.
   * @type {KnownNode | undefined}
   */
  #askedUnder;

  /**
   * @param {KnownNodes} nodes
   * @param {Transport} transport
   * @param {number} nodeTimeout
   */
  constructor(nodes, transport, nodeTimeout) {
    this.#nodes = nodes;
    this.#transport = transport;
    this.#firstLimit = nodeTimeout + SERVERS_WAIT;
    this.#limit = this.#firstLimit;
  }

  /**
   * Asks a node that has just answered. A request to a frozen one would keep a script running after its last call.
   * @param {KnownNode} node
   */
  refreshFrom(node) {
    if (this.#askedUnder !== this.#nodes.leader && this.#retryAt <= performance.now()) {
      this.#askedUnder = this.#nodes.leader;
      this.#ask(node).catch(() => this.#retryLater());
    }
  }

  /** @param {KnownNode} node */
  async #ask({ address }) {
    const message = { address, path: SERVERS_PATH, method: 'GET', headers: {} };
    const result = await attempt(this.#transport, message, readServers, this.#limit);
    if ('error' in result || result.response.status >= 500) {
      this.#retryLater();
      return;
    }

    this.#limit = this.#firstLimit;
    if (result.body) {
      const addresses = result.body.flatMap(server => addressOf(String(server.url)) ?? []);
      this.#nodes.replace(addresses.filter(other => isSafeDetour(address, other)));
    }
  }

  /** Lets a later call ask again, with more time. */
  #retryLater() {
    this.#askedUnder = undefined;
    this.#retryAt = performance.now() + this.#limit / 10;
    this.#limit = Math.min(2 * this.#limit, MAX_DISCOVERY_LIMIT);
  }
}

/**
 * Returns undefined for the response of a proxy that does not pass this route on.
 * @param {HttpResponse} response
 * @returns {Promise<{ url: unknown }[] | undefined>}
 */
async function readServers(response) {
  try {
    const { servers } = await response.json() ?? {};
    return Array.isArray(servers) ? servers : undefined;
  } catch (error) {
    if (/** @type {Error} */ (error).name === 'SyntaxError') {
      return undefined;
    }

    throw error;
  }
}
