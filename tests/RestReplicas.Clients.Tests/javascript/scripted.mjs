// What the client for JavaScript sends, and what it makes of the answers of nodes that answer as a table says, without a network.
import { refused, same } from './checks.mjs';

/** @typedef {import('restreplicas')} Client */

/** Calls, each with its requests and their answers: a status, the position and the cluster; or the node that leads. */
const PLAYS = {
  'What needs the leader follows a redirect, and the next write goes to it at once': ['linearizable: n1?consistency=linearizable → n9, n9?consistency=linearizable → 200 1.1',
    'get: n1 → 200 1.1', 'put: n9 → 200 1.2', 'local: n1?consistency=local → 200 1.1', 'put: n9 → 200 1.3'],
  'When the only node that was named dies, another one is asked, until that dies too': ['put: n1 → 200', 'put: n1 → reset, n2 → 200', 'put: n2 → reset, n1 → 200'],
  'What has no certain answer is sent again until it has, with the same key': ['put: n1 → reset, n1 → 503, n1 → 504, n1 → 502, n1 → 429, n1 → 200'],
  'A read shows nothing older than what was seen': ['get: n1 → 200 2.10', 'get: n1 → 200 2.9, n1?minPosition=2.10 → 200', 'local: n1?consistency=local → 200 2.8',
    'get: n1 → 200 1.5, n1?minPosition=2.10 → 409, n1 → 200 1.5', 'get: n1 → 200 3.1'], // 409: the cluster was restored from an older state
  'A read of the past stays one when it is repeated': ['get: n1 → 200 2.10', 'past: n1?.at=2.5 → 200 2.9, n1?.at=2.5&minPosition=2.10 → 409, n1?.at=2.5 → 200 1.5'],
  'Behind a balancer, each cluster has positions and nodes of its own': ['get: n1 → 200 2.9 two', 'get: n1 → 200 7.1 one', 'get: n1 → 200 2.8 two, n1?minPosition=2.9 → 200 2.9 two',
    'put: n1 → 200 7.1 one', 'put: n1 → reset, n1 → 200 7.1 one'],
  'A read asks for less or more by a parameter': ['1000: n1?maxStaleness=1000 → 200', '1.1: n1?minPosition=1.1 → 200'],
  'Nobody gets the key who is no node': ['put: n1 → http://login/, n1 → 200', 'put: n1 → ftp://n2/v1/counters/a, n1 → 200'],
};

const ONE = '{"owner":"one","count":1}';
const LISTED = `{"items":[{"id":"a","version":"1.7","updatedAt":"2026-01-01T00:00:00Z","expiresAt":"2099-12-31T12:00:00.250Z","document":${ONE}}],"next":null}`;

/** What headers say of a document, and what is read then: a list says what they do not. @type {[string, string | undefined, string, string][]} */
const HEADERS = [
  ['W/"1.1"', 'never', '/a', '1.1'], ['"1.1-gzip"', '2099-12-31T12:00:00.250Z', '/a', '1.1'],
  ['"1.1"', undefined, '/a ?.id="a"', '1.7'], // of a node of an earlier release, or a proxy has taken it
  ['"5f3a-61b"', 'never', '/a ?.id="a"', '1.7'], ['"1234"', 'never', '/a ?.id="a"', '1.7'], // a proxy's own
];

/** The first answer to a write, and what its refusal for another reason means after that. @type {[number, string?, string?, string?][]} */
const DOUBTS = [
  [504, 'unknown', undefined, 'unknown'], [504, 'unknown', '1.3', 'notApplied'], [504, 'none', undefined, 'notApplied'], [502, undefined, undefined, 'unknown'], [503, undefined, undefined, 'notApplied'],
];

/** What a program makes of a document, and what is written of that. Numbers that JavaScript rounds keep their digits, or are refused. @type {[string, (d: any) => any, any][]} */
const PATCHES = [
  ['{"a":1,"b":{"c":[1,2]}}', d => { d.b.c.push(3); }, [{ op: 'add', path: '/b/c/2', value: 3 }]],
  ['{"a":1,"b/~":2}', ({ a, ...d }) => ({ ...d, 'b/~': null }), [{ op: 'remove', path: '/a' }, { op: 'replace', path: '/b~1~0', value: null }]],
  ['{"a":[5,1234567890123456789,6,{"b":1234567890123456781,"c":1}]}', d => { d.a = d.a.filter((/** @type {any} */ x) => x > 9 || x.b); d.a[1].c = {}; },
    [{ op: 'remove', path: '/a/0' }, { op: 'remove', path: '/a/1' }, { op: 'replace', path: '/a/1/c', value: {} }]],
  ['{"a":[1],"b":{}}', () => ({ a: {}, b: undefined }), [{ op: 'replace', path: '/a', value: {} }, { op: 'remove', path: '/b' }]],
  ['{"a":1234567890123456789}', d => ({ ...d, b: d.a }), 'rounded'],
  ['{"a":6.02e23,"b":12345678901234568}', d => ({ ...d, c: d.a, d: d.b, e: 2 ** 60 }), [['c', 6.02e23], ['d', 12345678901234568], ['e', 2 ** 60]].map(([name, value]) => ({ op: 'add', path: `/${name}`, value }))],
  [`{"a":[${Array(1001).fill(1)}]}`, d => { d.a.fill(2); }, [{ op: 'replace', path: '/a', value: Array(1001).fill(2) }]],
];

/** @param {Client} client */
export async function all(client) {
  for (const [rule, calls] of Object.entries(PLAYS)) {
    await play(client, rule, calls);
  }

  for (const [tag, expiry, asked, version] of HEADERS) {
    const nodes = scripted(client, ({ path }) => path.includes('?') ? answer(200, LISTED) : answer(200, ONE, { ETag: tag, 'Replica-Expires': expiry }));
    same([(await nodes.counters.get('a'))?.version, nodes.got.map(({ path }) => path.slice('/v1/counters'.length)).join(' ')], [version, asked], tag);
  }

  for (const [status, outcome, position, expected] of DOUBTS) {
    const nodes = scripted(client, ({ number }) => number === 1 ? answer(status, JSON.stringify({ outcome }))
      : answer(412, '{"type":"precondition-failed","detail":"No.","current":"1.2","path":"/operations/3/id"}', { 'Replica-Position': position }));
    const error = await refused(nodes.counters.put('a', {}, { idempotencyKey: 'mine', ifVersion: '1.1' }));
    same([error.outcome, error.statusCode, error.problem, error.currentVersion, error.operation, error.idempotencyKey, error instanceof client.ReplicaStoreError],
      [expected, 412, 'precondition-failed', '1.2', 3, 'mine', true], error.message);
  }

  for (const [stored, change, patch] of PATCHES) {
    const nodes = scripted(client, ({ method }) => method === 'GET' ? answer(200, stored, { ETag: '"1.1"', 'Replica-Expires': 'never' }) : written());
    const updating = nodes.counters.update('a', change);
    same(typeof patch === 'string' ? (await refused(updating)).message.match(patch)?.[0] : (await updating, JSON.parse(nodes.got[1].body)), patch, stored);
  }

  await calls(client);
  await ends(client);
}

/** @param {Client} client */
async function calls(client) {
  const nodes = scripted(client, ({ method }) => method === 'DELETE' ? answer(404, '{"type":"not-found"}') : written());
  const { counters } = nodes;
  same(await counters.put('a', { n: 1 }, { ifVersion: '1.1' }), { id: 'a', value: { n: 1 }, version: '1.2' });
  await counters.put('a', '{"n":1.00}', { expires: new Date(0) });
  await counters.add('a', { n: 1 }, { expires: '2s' });
  await counters.patch('a', {}, { ifVersion: '*' });
  await counters.patch('a', ' []');
  same(await counters.delete('a', { ifVersion: '1.1' }), false);
  await counters.putIndex('_byCount', 'count');
  same(nodes.got.map(({ method, path, headers, body }) => [method, path.slice('/v1/counters/'.length), headers['if-match'] ?? headers['if-none-match'], headers['content-type']?.slice(12), body].join(' ')), [
    'PUT a "1.1" json {"n":1}', 'PUT a?expires=1970-01-01T00:00:00.000Z  json {"n":1.00}', 'PUT a?expires=2s * json {"n":1}', 'PATCH a * merge-patch+json {}',
    'PATCH a  json-patch+json  []', 'DELETE a "1.1"  ', 'PUT _indexes/_byCount  json {"path":"count"}']);

  const batched = scripted(client, () => answer(200, '{"position":"1.5"}', { 'Replica-Position': '1.9' })); // of the first attempt, if it was learnt of by repeating
  const batch = batched.store.batch().put(counters, 'a', { n: 1 }, { ifVersion: '1.1' }).add(counters, 'b', '{"n":1.00}').patch(counters, 'c', {}, { ifVersion: '1.2' })
    .delete(counters, 'd').check(counters, 'e', '1.4').check(counters, 'f', null).add(counters, 'g', {}, { expires: '2s' });
  same(await batch.execute({ idempotencyKey: 'mine' }), '1.5');
  same([batched.got[0].headers['idempotency-key'], batched.got[0].body.replaceAll('"collection":"counters",', '')], ['mine', '{"operations":['
    + '{"op":"put","id":"a","ifMatch":"1.1","document":{"n":1}},{"op":"put","id":"b","ifNoneMatch":"*","document":{"n":1.00}},{"op":"patch","id":"c","ifMatch":"1.2","patch":{}},'
    + '{"op":"delete","id":"d"},{"op":"check","id":"e","ifMatch":"1.4"},{"op":"check","id":"f","ifNoneMatch":"*"},'
    + '{"op":"put","id":"g","ifNoneMatch":"*","expires":"2s","document":{}}]}']);

  const lists = scripted(client, ({ number }) => answer(200, `{"items":[],"next":${number % 2 ? '"x=1"' : null}}`));
  for (const query of ['?a=1&a=b%26c', { 'a[gte]': new Date(0), b: undefined, c: 'd&e' }]) {
    for await (const _ of lists.counters.list(query, { consistency: 'local' }));
  }

  same(lists.got.map(({ path }) => path.slice('/v1/counters?'.length, -'&consistency=local'.length)),
    ['a=1&a=b&c', 'a=1&a=b&c&cursor=x=1', 'a[gte]=1970-01-01T00:00:00.000Z&c=d&e', 'a[gte]=1970-01-01T00:00:00.000Z&c=d&e&cursor=x=1']);

  // Who stops after a change goes on from its position: within a batch, that is the position before the batch.
  const event = (/** @type {string} */ position, /** @type {string} */ ids) => ({ position, changes: [...ids].map(id => ({ id })) });
  const feed = scripted(client, ({ number }) => answer(200, JSON.stringify(
    number === 1 ? { events: [event('1.2', 'ab'), event('1.3', 'cd')], next: '1.4', more: true } : { events: [event('1.5', 'ef')], next: '1.5', more: false })));
  const told = [];
  for await (const { id, position } of feed.counters.changes({ since: '1.1' })) {
    if (told.push(`${id} ${position}`) === 6) {
      break;
    }
  }

  same(told, ['a 1.1', 'b 1.2', 'c 1.2', 'd 1.3', 'e 1.4', 'f 1.5']);

  for (const id of ['', '..', '_changes']) {
    same((await refused(counters.get(id))).name, 'TypeError');
  }

  for (const addresses of ['', ' , ', 'n1:8081', 'http://n1,ftp://n2']) {
    same((await refused(Promise.resolve().then(() => new client.ReplicaStore(addresses)))).message.includes('http://n1:8081'), true, addresses);
  }
}

/** When a call ends without an answer. @param {Client} client */
async function ends(client) {
  const crashing = scripted(client, () => answer(500, '{"detail":"No."}'));
  same([/GET \/v1\/counters\/a .*http:\/\/n1 .*500.*No\./.test((await refused(crashing.counters.get('a'))).message), crashing.got.length], [true, 3]);

  const page = scripted(client, () => answer(200, '<html>', { 'Content-Type': 'text/html' }));
  same(/PUT \/v1\/counters\/a .*200/.test((await refused(page.counters.put('a', {}))).message), true);

  const leaving = new AbortController();
  const silent = scripted(client, ({ signal }) => {
    leaving.abort();
    return silence(signal);
  });
  const aborted = await refused(silent.counters.put('a', {}, { signal: leaving.signal }));
  same([aborted.name, aborted.outcome], ['AbortError', 'unknown']);

  const slow = scripted(client, ({ number, signal }) => number < 3 ? silence(signal) : written(), { nodeTimeout: 50 }, 'http://n1, http://n2/,http://n3,');
  await slow.counters.put('a', {});
  same(new Set(slow.got.slice(0, 2).map(({ node }) => node)).size, 2, 'a silent node is left for another');

  const added = scripted(client, ({ number }) => number === 1 ? answer(504, '{"outcome":"unknown"}') : written(), { timeout: 50 });
  const { idempotencyKey } = await refused(added.counters.add({}));
  await added.counters.add({}, { idempotencyKey, timeout: 9_000 });
  same(added.got[1].path, added.got[0].path, 'a document that is added again has the same id');

  const stuck = scripted(client, ({ method }) => method === 'GET' ? answer(200, ONE, { ETag: '"1.1"', 'Replica-Expires': 'never' }) : written());
  stuck.counters.update('a', () => new Promise(() => {}));
  await stuck.counters.update('a', () => {}, { timeout: 50 }).catch(() => {}); // it ends, although the one before it does not

  const late = scripted(client, ({ number }) => number === 1 ? answer(504, '{"outcome":"unknown"}') : answer(429, '{"outcome":"none"}', { 'Retry-After': '3600' }), { timeout: 9_000 });
  const error = await refused(late.counters.put('a', {}, { idempotencyKey: 'mine' }));
  same([error.outcome, error.idempotencyKey, error.statusCode, late.got.length], ['unknown', 'mine', undefined, 2], 'a node has the pause that it asks for');
}

/** @param {Client} client @param {string} rule @param {string[]} calls */
async function play(client, rule, calls) {
  /** @type {string[]} */ let requests = [];
  const nodes = scripted(client, ({ node, path }) => {
    const [expected, said] = (requests.shift() ?? '').split(' → ');
    same(node + path.slice('/v1/counters/a'.length), expected, rule);
    const [status, position, cluster] = said.split(' ');
    if (status === 'reset') {
      throw new TypeError('reset');
    }

    return Number(status) ? answer(Number(status), ONE, { 'Replica-Position': position, 'Replica-Cluster': cluster, ETag: '"1.1"', 'Replica-Expires': 'never' })
      : answer(307, undefined, { Location: status.includes(':') ? status : `http://${status}${path}` });
  });

  // The store reads lists of nodes in the background, and only their bodies show when it has.
  const { json } = Response.prototype;
  let listsRead = 0;
  /** @this {Response} */
  async function counting() {
    const value = await json.call(this);
    listsRead += value.servers ? 1 : 0;
    return value;
  }

  Object.assign(Response.prototype, { json: counting });
  for (const [name, script] of calls.map(call => call.split(/: (.*)/))) {
    requests = script.split(', ');
    const count = requests.length;
    const asked = /\./.test(name) ? { minPosition: name } : /\d/.test(name) ? { maxStaleness: Number(name) } : name === 'get' ? {} : name === 'past' ? { '.at': '2.5' } : { consistency: /** @type {'local'} */ (name) };
    await (name === 'put' ? nodes.counters.put('a', {}) : nodes.counters.get('a', asked));
    same([requests.length, new Set(nodes.got.slice(-count).map(({ headers }) => headers['idempotency-key'])).size], [0, 1], `${rule}: ${script}`);
    do {
      await new Promise(resolve => setTimeout(resolve, 110)); // what was just written is read from the leader
    } while (listsRead < nodes.lists.length);
  }

  Object.assign(Response.prototype, { json });
}

/** @typedef {{ number: number, node: string, method: string, path: string, headers: Record<string, string>, body: string, signal: AbortSignal }} Got */
/** @param {Client} client @param {(got: Got) => Response | Promise<Response>} respond @param {string} addresses */
function scripted(client, respond, options = {}, addresses = 'http://n1') {
  /** @type {Got[]} */ const got = [];
  /** @type {string[]} */ const lists = []; // the nodes that were asked for the list of nodes
  const store = new client.ReplicaStore(addresses, {
    apiKey: 'rr_key', nodeTimeout: 10_000, ...options,
    fetch: async (address, request) => {
      const url = new URL(String(address));
      if (url.pathname.startsWith('/swagger')) {
        lists.push(url.host);
        return answer(200, '{"servers":[{"url":"/"},{"url":"http://n2"}]}');
      }

      url.searchParams.delete('timeout');
      got.push(/** @type {any} */ ({ method: 'GET', ...request, number: got.length + 1, node: url.host, path: decodeURIComponent(url.pathname + url.search) }));
      same(got.at(-1)?.headers['x-api-key'], 'rr_key');
      return respond(/** @type {Got} */ (got.at(-1)));
    },
  });
  return { store, got, lists, counters: store.collection('counters') };
}

/** @param {Record<string, string | undefined>} headers */
const answer = (status = 200, body = '', headers = {}) =>
  new Response(body || null, { status, headers: /** @type {[string, string][]} */ (Object.entries({ 'Content-Type': 'application/json', ...headers }).filter(([, value]) => value)) });
const written = () => answer(200, '{"id":"a","version":"1.2"}', { ETag: '"1.2"', 'Replica-Position': '1.2' });

/** As a process that was stopped: it takes the request, and says nothing. @param {AbortSignal} signal @returns {Promise<Response>} */
const silence = signal => new Promise((_, reject) => signal.aborted ? reject(signal.reason) : signal.addEventListener('abort', () => reject(signal.reason)));
