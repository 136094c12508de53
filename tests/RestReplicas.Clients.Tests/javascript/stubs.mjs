// What the tests without a network share: a store whose fetch is a function of the test.

/** @typedef {typeof import('restreplicas')} Client */

/**
 * @typedef {object} Sent
 * @property {number} number From 1.
 * @property {string} method
 * @property {URL} url Without the parameter timeout.
 * @property {Record<string, string>} headers
 * @property {string} [body]
 * @property {AbortSignal} signal
 */

export const STORED = { guest: 'Ida', price: 90, lines: [{ n: 1 }], address: { city: 'Oslo' } };

/** Long enough for any machine: no test waits for it. */
export const PATIENCE = { timeout: 300_000, nodeTimeout: 300_000 };

/**
 * @param {Client} client
 * @param {(sent: Sent) => Response | Promise<Response>} [respond]
 * @param {object} [options] the store's
 * @param {string} [nodes]
 */
export function stubbed(client, respond = agree, options = {}, nodes = 'http://n1') {
  /** @type {Sent[]} */
  const sent = [];

  /** @type {string[]} */
  const askedForNodes = [];

  /** @type {typeof fetch} */
  const stub = async (address, init) => {
    const url = new URL(String(address));
    if (url.pathname.startsWith('/swagger')) {
      askedForNodes.push(url.host);
      return json(200, { servers: [] });
    }

    url.searchParams.delete('timeout');
    sent.push({ ...Object(init), number: sent.length + 1, url });
    return respond(sent[sent.length - 1]);
  };
  const store = new client.ReplicaStore(nodes, { ...PATIENCE, fetch: stub, ...options });
  return { store, sent, askedForNodes, books: store.collection('books') };
}

/**
 * Answers every request as a node that has STORED, and accepts everything.
 * @param {Sent} sent
 */
export function agree({ method, url }) {
  const headers = { ETag: '"1.1"', 'Replica-Expires': 'never' };
  const isDocument = method === 'GET' && /^\/v1\/[^/]+\/[^_/][^/]*$/.test(url.pathname);
  return json(200, isDocument ? STORED : { items: [], indexes: [], next: null, position: '1.1' }, headers);
}

/**
 * @param {number} status
 * @param {unknown} body
 * @param {Record<string, string>} [headers]
 */
export function json(status, body, headers = {}) {
  return new Response(JSON.stringify(body), { status, headers: { 'Content-Type': 'application/json', ...headers } });
}

/**
 * Answers as a frozen node does.
 * @param {Sent} sent
 * @returns {Promise<Response>}
 */
export function neverAnswer({ signal }) {
  return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
}

/**
 * The test that runs the program has a deadline.
 * @param {() => unknown} condition
 */
export async function until(condition) {
  while (!await condition()) {
    await new Promise(resolve => setTimeout(resolve, 10));
  }
}

/**
 * @template T
 * @param {AsyncIterable<T>} items
 */
export async function toArray(items) {
  const all = [];
  for await (const item of items) {
    all.push(item);
  }

  return all;
}

/**
 * Runs tests one after the other, and names the one that fails.
 * @template {unknown[]} Given
 * @param {Record<string, (...given: Given) => unknown>} rules
 * @param {Given} given
 */
export async function runAll(rules, ...given) {
  for (const [rule, check] of Object.entries(rules)) {
    try {
      await check(...given);
    } catch (cause) {
      throw new Error(`${rule}: ${cause instanceof Error ? cause.stack : cause}`, { cause });
    }
  }
}
