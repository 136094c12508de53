// What the tests without a network share: a store whose fetch is a function of the test.
import { same } from './checks.mjs';
import { client } from './environment.mjs';
import { DOCUMENT_HEADERS, json } from './responses.mjs';

/**
 * @typedef {object} Sent
 * @property {number} number From 1.
 * @property {string} method
 * @property {URL} url Without the parameter timeout.
 * @property {number} timeout That parameter, or 0.
 * @property {string} target The URL's path after /v1/books, and its query; decoded.
 * @property {Record<string, string>} headers
 * @property {string} [body]
 * @property {AbortSignal} signal
 */

/** @typedef {(sent: Sent) => Response | Promise<Response>} Respond */

/**
 * The store's options, with its addresses (nodes) and the addresses that each node says the cluster has (servers).
 * @typedef {{ nodes?: string, servers?: string[], [option: string]: unknown }} StubOptions
 */

// Older versions of Safari lack these, so the client has to work without them.
Reflect.deleteProperty(AbortSignal, 'any');
Reflect.deleteProperty(URL, 'canParse');

export const STORED = { guest: 'Ida', price: 90, lines: [{ n: 1 }], address: { city: 'Oslo' } };

/** Long enough for any machine: no test waits for it. */
const PATIENCE = { timeout: 300_000, nodeTimeout: 300_000 };

/**
 * @param {Respond} [respond]
 * @param {StubOptions} [options]
 */
export function stubbed(respond = agree, { nodes = 'http://n1', servers = [], ...options } = {}) {
  /** @type {Sent[]} */
  const sent = [];

  /**
   * The store asks for the other nodes in the background. A test can wait until it has read the responses.
   * @type {{ host: string, isRead: boolean }[]}
   */
  const discoveries = [];

  /** @param {string} host */
  function listServers(host) {
    const discovery = { host, isRead: false };
    discoveries.push(discovery);
    const response = json(200, { servers: servers.map(url => ({ url })) });
    const read = response.json.bind(response);
    response.json = () => read().finally(() => discovery.isRead = true);
    return response;
  }

  /** @type {typeof fetch} */
  const stub = async (address, init) => {
    const url = new URL(String(address));
    if (url.pathname.startsWith('/swagger')) {
      return listServers(url.host);
    }

    const timeout = Number(url.searchParams.get('timeout'));
    url.searchParams.delete('timeout');
    const target = decodeURIComponent(url.pathname.replace(/^\/v1\/books/, '') + url.search.replaceAll('+', ' '));
    sent.push({ ...Object(init), number: sent.length + 1, url, target, timeout });
    return respond(sent[sent.length - 1]);
  };

  // With the default consistency, each read would have one more parameter.
  const store = new client.ReplicaStore(nodes, { ...PATIENCE, consistency: 'session', fetch: stub, ...options });
  return { store, sent, discoveries, books: store.collection('books') };
}

/**
 * Like stubbed, for a cluster that has a second node, n2, and expects an API key in every request.
 * @param {Respond} respond
 * @param {StubOptions} [options]
 */
export function stubbedCluster(respond, options) {
  /** @type {Respond} */
  function checkKey(sent) {
    same(sent.headers['x-api-key'], 'rr_key');
    return respond(sent);
  }

  return stubbed(checkKey, { apiKey: 'rr_key', nodeTimeout: 10_000, servers: ['/', 'http://n2'], ...options });
}

/**
 * Answers every request as a node that has STORED, and accepts everything.
 * @param {Sent} sent
 */
export function agree({ method, url }) {
  const isDocument = method === 'GET' && /^\/v1\/[^/]+\/[^_/][^/]*$/.test(url.pathname);
  return json(200, isDocument ? STORED : { items: [], indexes: [], next: null, position: '1.1' }, DOCUMENT_HEADERS);
}

/**
 * Answers the requests in turn, and throws what is an error.
 * @param {(Response | Error)[]} answers
 * @returns {Respond}
 */
export function inTurn(...answers) {
  return ({ number }) => {
    const answer = answers[number - 1];
    if (answer instanceof Error) {
      throw answer;
    }

    return answer;
  };
}

/**
 * Answers as a frozen node does.
 * @param {Sent} sent
 * @returns {Promise<Response>}
 */
export function neverAnswer({ signal }) {
  return new Promise((_, reject) => {
    signal.throwIfAborted();
    signal.addEventListener('abort', () => reject(signal.reason));
  });
}
