// Which node the client asks, and with which parameters.
import { same, sleep, until } from '../support/checks.mjs';
import { DOCUMENT_HEADERS, json, raw, written } from '../support/responses.mjs';
import { agree, neverAnswer, STORED, stubbed, stubbedCluster } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';

/** @import { Sent } from '../support/stubs.mjs' */

/** The options of reads in the scripts, by the names that they have there. @type {Record<string, object>} */
const READS = {
  get: {},
  local: { consistency: 'local' },
  linearizable: { consistency: 'linearizable' },
  past: { '.at': '2.5' },
  maxStaleness: { maxStaleness: 1000 },
  minPosition: { minPosition: '1.1' },
};

/** For a tenth of a second after a write, the client reads from the leader. */
const AFTER_WRITE = 110;

/**
 * @param {string} description 'STATUS [POSITION [CLUSTER]]', 'reset', or the node or URL of a redirect
 * @param {URL} url of the request
 */
function responseOf(description, url) {
  const [status, position, cluster] = description.split(' ');
  if (status === 'reset') {
    throw new TypeError('reset');
  }

  if (Number(status)) {
    const headers = { ...DOCUMENT_HEADERS, 'Replica-Position': position, 'Replica-Cluster': cluster };
    return json(Number(status), STORED, headers);
  }

  return raw(307, null, { Location: status.includes(':') ? status : `http://${status}${url.pathname}${url.search}` });
}

/**
 * Makes calls on one store, and checks that each sends exactly the expected requests, with one idempotency key.
 * @param {string[]} calls each as 'CALL: NODE[?QUERY] → RESPONSE, NODE[?QUERY] → RESPONSE, …'
 */
async function play(...calls) {
  /** @type {string[]} */
  let exchanges = [];
  const { books, sent, discoveries } = stubbedCluster(({ url, target }) => {
    const [expected, description] = (exchanges.shift() ?? '').split(' → ');
    same(url.host + target.slice('/a'.length), expected, `Request ${sent.length} is not the expected one.`);
    return responseOf(description, url);
  });

  for (const call of calls) {
    const [name, script] = call.split(': ');
    exchanges = script.split(', ');
    const first = sent.length;
    await (name === 'put' ? books.put('a', {}) : books.get('a', READS[name]));
    const keys = new Set(sent.slice(first).map(({ headers }) => headers['idempotency-key']));
    same([exchanges.length, keys.size], [0, 1], call);
    await sleep(AFTER_WRITE);
    await until(() => discoveries.every(({ isRead }) => isRead));
  }
}

test('A linearizable read follows a redirect to the leader, and later writes go there directly', () => play(
  'linearizable: n1?consistency=linearizable → n9, n9?consistency=linearizable → 200 1.1',
  'get: n1 → 200 1.1',
  'put: n9 → 200 1.2',
  'local: n1?consistency=local → 200 1.1',
  'put: n9 → 200 1.3'));

test('A store with one address fails over to a node that it has discovered, and back', () => play(
  'put: n1 → 200',
  'put: n1 → reset, n2 → 200',
  'put: n2 → reset, n1 → 200'));

test('A write is repeated with the same idempotency key after a reset, 503, 504, 502 and 429', () => play(
  'put: n1 → reset, n1 → 503, n1 → 504, n1 → 502, n1 → 429, n1 → 200'));

test('A read returns no older state than earlier reads, unless it is local or the cluster was restored', () => play(
  'get: n1 → 200 2.10',
  'get: n1 → 200 2.9, n1?minPosition=2.10 → 200',
  'local: n1?consistency=local → 200 2.8',
  'get: n1 → 200 1.5, n1?minPosition=2.10 → 409, n1 → 200 1.5', // 409: the cluster was restored from an older state
  'get: n1 → 200 3.1'));

test('A read of a point in time keeps its .at when it is repeated', () => play(
  'get: n1 → 200 2.10',
  'past: n1?.at=2.5 → 200 2.9, n1?.at=2.5&minPosition=2.10 → 409, n1?.at=2.5 → 200 1.5'));

test('Behind a load balancer for several clusters, positions are kept apart and no nodes are discovered', () => play(
  'get: n1 → 200 2.9 two',
  'get: n1 → 200 7.1 one',
  'get: n1 → 200 2.8 two, n1?minPosition=2.9 → 200 2.9 two',
  'put: n1 → 200 7.1 one',
  'put: n1 → reset, n1 → 200 7.1 one'));

test('The options maxStaleness and minPosition are sent as parameters', () => play(
  'maxStaleness: n1?maxStaleness=1000 → 200',
  'minPosition: n1?minPosition=1.1 → 200'));

test('A redirect to an address that is not a node is not followed, so the API key does not go there', () => play(
  'put: n1 → http://login/, n1 → 200',
  'put: n1 → ftp://n2/v1/books/a, n1 → 200'));

test('Only a node that has just answered is asked for the other nodes', async () => {
  for (let round = 0; round < 20; round++) { // a store begins with any node
    /** @param {Sent} sent */
    const respond = sent => sent.url.host === 'n1' ? json(503, {}) : agree(sent);
    const { books, discoveries } = stubbed(respond, { nodes: 'http://n1,http://n2' });
    await books.get('a');
    same(discoveries.map(({ host }) => host), ['n2']);
  }
});

test('After a node has not answered in time, another node is asked', async () => {
  const options = { nodeTimeout: 50, nodes: 'http://n1, http://n2/,http://n3,' };
  const { books, sent } = stubbedCluster(request => request.number < 3 ? neverAnswer(request) : written(), options);
  await books.put('a', {});
  same(new Set(sent.slice(0, 2).map(({ url }) => url.host)).size, 2);
});
