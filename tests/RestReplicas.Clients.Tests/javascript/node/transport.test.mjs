// restreplicas/node against a server on the loopback interface that fails as a test says.
import { once } from 'node:events';
import http from 'node:http';
import { refused, same, toArray } from '../support/checks.mjs';
import { loadClient } from '../support/environment.mjs';
import { test } from '../support/test.mjs';

/** @typedef {(request: http.IncomingMessage, response: http.ServerResponse, body: Buffer) => void} Step */

const { ReplicaStore } = /** @type {typeof import('restreplicas/node')} */ (await loadClient('node.js'));

const PATIENCE = { timeout: 300_000, nodeTimeout: 300_000 };

const HEADERS = { 'Content-Type': 'application/json', ETag: '"1.1"', 'Replica-Expires': 'never' };

/** @type {Step} */
function echo(_, response, body) {
  response.writeHead(200, HEADERS).end(body.length > 0 ? body : '{"text":"é"}');
}

/**
 * Runs a test with a server of its own.
 * @param {Step[]} steps what the requests meet, in turn
 * @param {(address: string) => Promise<void>} use
 */
async function withServer(steps, use) {
  const server = http.createServer(async (request, response) => {
    const body = Buffer.concat(await toArray(request));
    const step = request.url?.endsWith('/servers.json') ? echo : steps.shift();
    step?.(request, response, body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    await use(`http://127.0.0.1:${Object(server.address()).port}`);
  } finally {
    server.close();
    server.closeAllConnections();
  }
}

test('A read is repeated after a reset, and after a response whose body was cut', async () => {
  /** @type {Step[]} */
  const steps = [
    request => request.socket.destroy(),
    (request, response) => response.writeHead(200, HEADERS).write('{"text":', () => request.socket.destroy()),
    echo,
  ];
  await withServer(steps, async address => {
    same((await new ReplicaStore(address, PATIENCE).collection('books').get('a'))?.value, { text: 'é' });
  });
});

for (const hasBegun of [false, true]) {
  test(`A signal closes the connection of a request with ${hasBegun ? 'half a' : 'no'} response`, async () => {
    const controller = new AbortController();

    /** @type {Promise<unknown> | undefined} */
    let closed;

    /** @type {Step} */
    function abort(_, response) {
      closed = once(response, 'close');
      if (hasBegun) {
        response.writeHead(200, HEADERS).write('{', () => controller.abort());
      } else {
        controller.abort();
      }
    }

    await withServer([abort], async address => {
      const books = new ReplicaStore(address, PATIENCE).collection('books');
      const error = await refused(books.put('a', {}, { signal: controller.signal }));
      await closed;
      same([error.name, error.outcome], ['AbortError', 'unknown']);
    });
  });
}

test('A write whose host name does not resolve has the outcome notApplied', async () => {
  /** @type {import('node:net').LookupFunction} */
  const lookup = (_, __, done) => process.nextTick(done, Object.assign(new Error('no name'), { code: 'ENOTFOUND' }));
  await withServer([], async address => {
    const options = { agent: new http.Agent({ lookup }), timeout: 50 };
    const store = new ReplicaStore(address.replace('127.0.0.1', 'localhost'), options);
    const error = await refused(store.collection('books').put('a', {}));
    same([error.outcome, error.message.includes('no name')], ['notApplied', true], error.message);
  });
});

test("store.fetch keeps a proxy's base path, binary bodies, and the response's status and headers", async () => {
  /** @type {Step} */
  function reflect(request, response, body) {
    response.writeHead(409, { 'Asked-For': request.url?.split('&')[0] }).end(body);
  }

  await withServer([reflect], async address => {
    const store = new ReplicaStore(`${address}/store/`, PATIENCE);
    const response = await store.fetch('/v1/ä?b=c d', { method: 'DELETE', body: new Uint8Array([0, 255, 128]) });
    same([response.status, response.headers.get('Asked-For')], [409, '/store/v1/%C3%A4?b=c%20d']);
    same([...new Uint8Array(await response.arrayBuffer())], [0, 255, 128]);
  });
});
