// Sends requests to the nodes: for documents, to any node that can answer; for the cluster, to a given node.

import { ReplicaStore } from '../../restreplicas.js';
import { askForKey, currentKey } from './key.js';

const READ_TIMEOUT = 10_000; // milliseconds, as all times here
const WRITE_TIMEOUT = 30_000;
const SERVERS_TIMEOUT = 3_000;
const MAX_FOREIGN_TEXT = 300; // characters that are shown of an error that no node has written
const RETRY_AFTER = 30_000; // for this long after a failure, a node is asked for the cluster's status only if no other node is left

/** The base URL of this page: that of a node, or of a proxy in front of the nodes, perhaps with a path. */
export const here = new URL('.', location).href.slice(0, -1);

const store = new ReplicaStore(here, { consistency: 'session' }); // it learns the other nodes, and reads without a majority
const failures = new Map(); // origin → time of its last failure
let origins = [here]; // in the order in which they are asked for the cluster's status
let isTunnelled; // whether the nodes' addresses mean other servers on this machine; undefined if unknown

/** Finds out whether this page has come through a forwarded port. A node then lists only the address that was asked. */
export async function detectTunnel() {
  if (isTunnelled === undefined) {
    const response = await fetch(`${here}/swagger/v1/servers.json`, { signal: AbortSignal.timeout(SERVERS_TIMEOUT) }).catch(() => {});
    if (response?.status < 500) {
      isTunnelled = parseObject(await response.text().catch(() => '')).servers?.length === 1;
    }
  }
}

/** Whether the nodes' own addresses lead to them from this browser. */
export const reachesNodes = () => isTunnelled === false;

/** Sets the known addresses of nodes, unless they may lead into another cluster. The previous ones stay at the end of the list. */
export function learn(urls) {
  if (reachesNodes()) {
    origins = [...new Set([...urls.filter(Boolean).map(url => new URL(url).href.replace(/\/$/, '')), ...origins])];
  }
}

export const knownOrigins = () => origins;

export function availableOrigins() {
  const available = origins.filter(origin => !(performance.now() - failures.get(origin) < RETRY_AFTER));
  return available.length ? available : origins;
}

/** Sends a request to one node. Throws if it does not answer. */
export async function send(origin, path, { timeout, ...options }) {
  try {
    const response = await withKey(headers => fetch(origin + path, { ...options, headers, cache: 'no-store', signal: AbortSignal.timeout(timeout) }));
    failures.delete(origin);
    return response;
  } catch (error) {
    failures.set(origin, performance.now());
    throw error;
  }
}

/** Reads or writes documents, also during a failover, with the parameters of ReplicaStore.fetch. Returns a response unless the user has left the page. */
export function request(path, { action, ...options } = {}) {
  const { method, headers, body } = options;
  return action ? action.send([method, path, headers, body], idempotencyKey => fetchAny(path, { ...options, idempotencyKey })) : fetchAny(path, options);
}

async function fetchAny(path, { headers, ...options }) {
  try {
    return await withKey(key => store.fetch(path, { timeout: options.method ? WRITE_TIMEOUT : READ_TIMEOUT, ...options, headers: { ...headers, ...key } }));
  } catch (error) {
    if (options.signal?.aborted) {
      throw error;
    }

    const detail = error.outcome === 'unknown' ? 'It is not known whether this was done. Trying again is safe.' : 'Nothing was changed. Try again a little later.';
    const advice = error.request ? ` If it fails again, check the documents. The request's name, for an undo, is ${error.request}.` : '';
    return new Response(JSON.stringify({ title: 'No node could answer in time.', detail: detail + advice }), { status: 504 });
  }
}

/** Asks the user for a key if a node wants one. */
async function withKey(ask) {
  for (;;) {
    const key = currentKey();
    const response = await ask(key ? { 'X-Api-Key': key } : {});
    if (response.status !== 401 || !await askForKey(key)) {
      return response;
    }
  }
}

/** Returns the title and the detail of a problem. A proxy's response may have another format. */
export async function problemOf(response) {
  if (response.status === 401) { // a node's own text is for programs, and speaks of headers
    return { title: 'This needs a key.', detail: 'Choose “Enter key” or “Change key” at the top of the page.' };
  }

  const text = await response.text().catch(() => '');
  const { title, detail, ...rest } = parseObject(text);
  if (title) {
    return { ...rest, title, detail: detail ?? '' };
  }

  const isPlain = response.headers.get('Content-Type')?.startsWith('text/plain') && text.trim();
  const cause = response.status >= 500 ? 'got no answer from a node' : 'has refused the request';
  return {
    ...rest,
    title: `A load balancer or a proxy ${cause}.`,
    detail: detail ?? (isPlain ? text.trim().slice(0, MAX_FOREIGN_TEXT) : `Its response has the status ${response.status}, and no explanation.`),
  };
}

function parseObject(text) {
  try {
    return JSON.parse(text) ?? {};
  } catch {
    return {};
  }
}

/** Describes which node answered a read, and how stale the data may be. Returns an empty text for reads of the past. */
export function sourceOf({ headers }) {
  const [node, staleness] = [headers.get('Replica-Node'), headers.get('Replica-Staleness')];
  const age = staleness === 'unknown' ? 'of unknown age' : `at most ${Math.ceil(staleness * 1000).toLocaleString('en')} ms old`;
  return node && !headers.get('Replica-At') ? `Read from ${node}, ${age}` : '';
}

/** Returns the time when a document expires; undefined if never. Not read from the header Expires, which proxies set for caches. */
export async function expiryOf(response, path) {
  const [, , collection, id] = path.split('/').map(decodeURIComponent);
  const expiry = response.headers.get('Replica-Expires') ?? (await store.collection(collection).get(id))?.expiresAt;
  return expiry === 'never' ? undefined : expiry;
}

/** Returns the version in the ETag. If the response is compressed, the ETag ends with the encoding, or is weak if a proxy has compressed it. */
export const versionOf = response => /"([\d.]+)/.exec(response.headers.get('ETag'))?.[1];
