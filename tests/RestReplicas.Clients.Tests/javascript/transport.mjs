// restreplicas/node against a server on the loopback interface that fails as a test says.
import { once } from 'node:events';
import http from 'node:http';
import { refused, same } from './checks.mjs';
import { PATIENCE, runAll } from './stubs.mjs';

/** @typedef {typeof import('restreplicas/node')} NodeClient */
/** @typedef {(request: http.IncomingMessage, response: http.ServerResponse, body: Buffer) => unknown} Step */
/** @typedef {(steps: Step[]) => string} Serve Sets what the next requests meet, and returns the server's address. */

const HEADERS = { 'Content-Type': 'application/json', ETag: '"1.1"', 'Replica-Expires': 'never' };

/** @type {Step} */
const echo = (_, response, body) => response.writeHead(200, HEADERS).end(body.length > 0 ? body : '{"text":"é"}');

/** @type {Record<string, (client: NodeClient, serve: Serve) => Promise<void>>} */
const RULES = {
  async 'A request is repeated after a reset, and after a body that was cut'(client, serve) {
    const address = serve([
      request => request.socket.destroy(),
      (request, response) => response.writeHead(200, HEADERS).write('{"text":', () => request.socket.destroy()),
      echo,
    ]);
    same((await new client.ReplicaStore(address, PATIENCE).collection('books').get('a'))?.value, { text: 'é' });
  },

  async 'A signal closes the connection of a request without an answer, or with half of one'(client, serve) {
    for (const hasBegun of [false, true]) {
      const leaving = new AbortController();

      /** @type {Promise<unknown> | undefined} */
      let closed;
      const address = serve([(_, response) => {
        closed = once(response, 'close');
        if (hasBegun) {
          response.writeHead(200, HEADERS).write('{', () => leaving.abort());
        } else {
          leaving.abort();
        }
      }]);
      const books = new client.ReplicaStore(address, PATIENCE).collection('books');
      const error = await refused(books.put('a', {}, { signal: leaving.signal }));
      await closed;
      same([error.name, error.outcome], ['AbortError', 'unknown']);
    }
  },

  async 'A write for which no connection was made did not happen'(client, serve) {
    /** @type {import('node:net').LookupFunction} */
    const lookup = (_, __, done) => process.nextTick(done, Object.assign(new Error('no name'), { code: 'ENOTFOUND' }));
    const address = serve([]).replace('127.0.0.1', 'localhost');
    const store = new client.ReplicaStore(address, { agent: new http.Agent({ lookup }), timeout: 50 });
    const error = await refused(store.collection('books').put('a', {}));
    same([error.outcome, error.message.includes('no name')], ['notApplied', true], error.message);
  },

  async "fetch keeps a proxy's path, bytes and headers"(client, serve) {
    const address = serve([(request, response, body) => {
      response.writeHead(409, { 'Asked-For': request.url?.split('&')[0] }).end(body);
    }]);
    const store = new client.ReplicaStore(`${address}/store/`, PATIENCE);
    const response = await store.fetch('/v1/ä?b=c d', { method: 'DELETE', body: new Uint8Array([0, 255, 128]) });
    same([response.status, response.headers.get('Asked-For')], [409, '/store/v1/%C3%A4?b=c%20d']);
    same([...new Uint8Array(await response.arrayBuffer())], [0, 255, 128]);
  },
};

/** @param {NodeClient} client */
export async function all(client) {
  /** @type {Step[]} */
  let script = [];
  const server = http.createServer(async (request, response) => {
    const chunks = [];
    for await (const chunk of request) {
      chunks.push(chunk);
    }

    const step = request.url?.endsWith('/servers.json') ? echo : script.shift();
    step?.(request, response, Buffer.concat(chunks));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    await runAll(RULES, client, steps => {
      script = steps;
      return `http://127.0.0.1:${Object(server.address()).port}`;
    });
  } finally {
    server.close();
    server.closeAllConnections();
  }
}
