// The features that use plain HTTP. Each checks its result.
import { ok, strictEqual } from 'node:assert';
import { setTimeout as pause } from 'node:timers/promises';
import { idOf } from './tickets.mjs';

const CALLS = 1_000;
const POLL_INTERVAL = 50;

/**
 * @param {string} url
 * @param {number} documents
 * @returns {Record<string, () => Promise<unknown>>}
 */
export function httpCalls(url, documents) {
  const tenth = documents / 10;
  const random = (/** @type {number} */ below) => Math.floor(Math.random() * below);
  return {
    index: () => createIndex('customer', { paths: ['customer'] }),
    unique: () => createIndex('reference', { paths: ['reference'], unique: true }),
    get: () => repeat(() => send('GET', `/${idOf(random(documents))}`)),
    page: () => repeat(async () => strictEqual((await send('GET', `?customer=c${random(tenth)}`)).items.length, 10)),
    search: async () => strictEqual((await send('GET', '?subject[like]=nothing')).items.length, 0),
    async sorted() {
      strictEqual(await addUp('GET', '?sort=minutes', undefined, page => page.items.length), documents);
    },
    async validate() {
      const schema = { required: ['team'], properties: { replies: { items: { required: ['by', 'text'] } } } };
      strictEqual(await addUp('POST', '/_validate', { schema }, page => page.checked), documents);
    },
    async past() {
      const before = new Date().toISOString();
      strictEqual(await addUp('PATCH', '?team=5', { isClosed: true }, step => step.patched), tenth);
      strictEqual(await addUp('GET', `?.at=${before}&limit=1000`, undefined, page => page.items.length), documents);
    },
    async erase() {
      strictEqual(await addUp('DELETE', '?team=6', undefined, step => step.deleted), tenth);
      strictEqual(await addUp('POST', '/_erase', { where: { team: 6 } }, step => step.erased), tenth);
    },
    empty: async () => strictEqual((await send('DELETE', '?all=true')).deleted, documents - tenth),
  };

  /**
   * @param {string} method
   * @param {string} target what follows the collection's path
   * @param {object} [body]
   * @returns {Promise<any>}
   */
  async function send(method, target, body) {
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(`${url}/v1/tickets${target}`, { method, headers, body: JSON.stringify(body) });
    const text = await response.text();
    const result = JSON.parse(text);
    ok(response.ok || result.type === 'unfinished', text); // an unfinished bulk change has a count and a cursor, too
    return result;
  }

  /**
   * Follows the cursors of a request, and adds up a number of each response.
   * @param {string} method
   * @param {string} target
   * @param {object | undefined} body
   * @param {(response: any) => number} numberOf
   */
  async function addUp(method, target, body, numberOf) {
    let response = await send(method, target, body);
    let sum = numberOf(response);
    while (response.next) {
      const cursor = response.next;
      response = method === 'POST'
        ? await send(method, target, { ...body, cursor })
        : await send(method, `${target}&cursor=${cursor}`, body);
      sum += numberOf(response);
    }

    return sum;
  }

  /**
   * @param {string} name
   * @param {object} definition
   */
  async function createIndex(name, definition) {
    await send('PUT', `/_indexes/${name}`, definition);
    while ((await send('GET', `/_indexes/${name}`)).state !== 'ready') {
      await pause(POLL_INTERVAL);
    }
  }
}

/** @param {() => Promise<unknown>} call */
async function repeat(call) {
  for (let done = 0; done < CALLS; done++) {
    await call();
  }
}
