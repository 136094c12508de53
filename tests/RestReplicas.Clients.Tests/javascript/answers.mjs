// What the client makes of answers that real nodes give only rarely, and of the habits of runtimes and frameworks.
import { refused, same } from './checks.mjs';
import { agree, json, neverAnswer, runAll, STORED, stubbed, until } from './stubs.mjs';

/** @import { Client, Sent } from './stubs.mjs' */

/** A refusal that does not go through the log, and so says nothing about earlier attempts. */
const forbidden = () => json(403, { type: 'key-refused', detail: 'No.', outcome: 'none' });

/** @param {string} id */
const item = id => ({ id, version: '1.1', document: {} });

/**
 * Answers the requests in turn, and throws what is an error.
 * @param {(Response | Error)[]} answers
 * @returns {(sent: Sent) => Response}
 */
function inTurn(...answers) {
  return ({ number }) => {
    const answer = answers[number - 1];
    if (answer instanceof Error) {
      throw answer;
    }

    return answer;
  };
}

/**
 * Wraps an object, and every object that is read from it, as Vue's reactive() does.
 * @template {object} T
 * @param {T} target
 * @returns {T}
 */
function reactive(target) {
  return new Proxy(target, {
    get(object, name, receiver) {
      const value = Reflect.get(object, name, receiver);
      return Object.prototype.toString.call(value) === '[object Object]' ? reactive(Object(value)) : value;
    },
  });
}

/** @type {Record<string, (client: Client) => Promise<void>>} */
const RULES = {
  async "An error of the program's fetch reaches the caller unchanged, and is not repeated"(client) {
    const bailout = Object.assign(new Error('Dynamic server usage'), { digest: 'DYNAMIC_SERVER_USAGE' });
    const { books, sent } = stubbed(client, inTurn(bailout, bailout, new TypeError('reset'), bailout));
    same([await refused(books.get('a')) === bailout, await refused(books.put('a', {})) === bailout], [true, true]);
    const afterDoubt = await refused(books.put('a', {}));
    same([afterDoubt.outcome, afterDoubt.cause === bailout, sent.length], ['unknown', true, 4]);
  },

  async 'A write did not happen only if no attempt can have applied it'(client) {
    /** @type {[Response | Error, string][]} */
    const firstAttempts = [
      [new TypeError('fetch failed', { cause: { code: 'ECONNREFUSED' } }), 'notApplied'],
      [new TypeError('fetch failed', { cause: { code: 'ECONNRESET' } }), 'unknown'],
      [new TypeError('error sending request for url (http://n1/v1/books/refused): connection closed'), 'unknown'],
      [json(504, { type: 'acks-incomplete', outcome: 'committed' }), 'unknown'],
      [new Response('<html>', { status: 500 }), 'unknown'],
    ];
    for (const [first, outcome] of firstAttempts) {
      const { books } = stubbed(client, inTurn(first, forbidden()));
      same((await refused(books.put('refused', {}))).outcome, outcome, String(first));
    }
  },

  async 'A call whose signal has aborted sends nothing'(client) {
    const { books, sent } = stubbed(client);
    const error = await refused(books.put('a', {}, { signal: AbortSignal.abort() }));
    same([error.name, error.outcome, sent.length], ['AbortError', 'notApplied', 0]);
  },

  async 'A signal ends a list in the middle of a page, and an update that waits for another one'(client) {
    const listing = new AbortController();
    const list = stubbed(client, () => json(200, { items: [item('a'), item('b')], next: null })).books
      .list({}, { signal: listing.signal });
    await list.next();
    listing.abort();
    same((await refused(list.next())).name, 'AbortError');

    const { books } = stubbed(client);
    const updating = new AbortController();
    books.update('a', () => new Promise(() => {}));
    const second = books.update('a', () => {}, { signal: updating.signal });
    updating.abort();
    same((await refused(second)).name, 'AbortError');
  },

  async 'return() and a signal end a feed that waits'(client) {
    const { books, sent } = stubbed(client, neverAnswer);
    const feed = books.changes({ since: '1.1' });
    const waiting = feed.next();
    await until(() => sent.length === 1);
    await feed.return();
    same([(await waiting).done, sent[0].signal.aborted], [true, true]);

    const controller = new AbortController();
    const aborted = books.changes({ since: '1.1', signal: controller.signal }).next();
    await until(() => sent.length === 2);
    controller.abort();
    same((await refused(aborted)).name, 'AbortError');
  },

  async 'Only a node that has just answered is asked for the other nodes'(client) {
    for (let round = 0; round < 20; round++) { // a store begins with any node
      /** @param {Sent} sent */
      const respond = sent => sent.url.host === 'n1' ? json(503, {}) : agree(sent);
      const { books, askedForNodes } = stubbed(client, respond, {}, 'http://n1,http://n2');
      await books.get('a');
      same(askedForNodes, ['n2']);
    }
  },

  async 'Stores, collections, batches and leases work inside a proxy, and methods without their object'(client) {
    /** @param {Sent} sent */
    const respond = sent => sent.url.pathname.endsWith('.holder') ? json(404, { type: 'not-found' }) : agree(sent);
    const { store, books } = reactive(stubbed(client, respond));
    same((await books.update('a', book => ({ ...book, price: 1 }))).value, { ...STORED, price: 1 });
    await books.put('a', reactive(STORED));
    const lease = reactive(await store.lease('report'));
    await reactive(store.batch()).fence(lease).delete(books, 'a').execute();
    await lease.release();
    const { get } = store.collection('books');
    same((await get('a'))?.value, STORED);
  },

  async 'A page is filled from several short ones'(client) {
    const { books, sent } = stubbed(client, inTurn(
      json(200, { items: [], next: 'c1', count: 9, hint: 'Nothing so far.' }),
      json(200, { items: [item('a')], next: 'c2' }),
      json(200, { items: [item('b'), item('c')], next: 'c3' })));
    const { items, ...rest } = await books.page({ n: 1, limit: 3 }, { count: true, cursor: 'c0' });
    same([items.map(({ id }) => id), rest], [['a', 'b', 'c'], { next: 'c3', count: 9 }]);
    same(sent.map(({ url }) => url.search), ['3&cursor=c0', '3&cursor=c1', '2&cursor=c2'].map(s => `?n=1&limit=${s}`));
  },

  async 'Sums of several pages are added exactly, and averages leave out what was skipped'(client) {
    const { books, sent } = stubbed(client, inTurn(
      json(200, { items: [{ by: { k: 'b' }, count: 2, sum: { p: 0.1, q: 4 }, max: { p: 5 } }], next: 'c1' }),
      json(200, {
        items: [
          { by: { k: null }, count: 1, sum: { p: 0, q: 0 }, skipped: { q: 1 } },
          { by: { k: 'b' }, count: 3, sum: { p: 0.2, q: 6 }, max: { p: 3 }, skipped: { q: 1 } },
        ],
        next: null,
      })));
    same((await books.summarize({}, { group: 'k', sum: 'p', max: 'p', avg: ['q'], zone: 'UTC' })).items, [
      { by: { k: null }, count: 1, sum: { p: 0 }, min: {}, max: {}, avg: {}, skipped: { q: 1 } },
      { by: { k: 'b' }, count: 5, sum: { p: 0.3 }, min: {}, max: { p: 5 }, avg: { q: 2.5 }, skipped: { q: 1 } },
    ]);
    same(decodeURIComponent(sent[1].url.search), '?group=k&max=p&.zone=UTC&sum=p,q&cursor=c1');
  },

  async 'A change by filter continues with one key, and says how far it came when it fails'(client) {
    const first = () => json(200, { deleted: 200, next: 'c1' }, { 'Replica-At': '1.1', 'Replica-Until': '1.2' });
    const last = json(200, { deleted: 5, next: null }, { 'Replica-At': '1.7', 'Replica-Until': '1.8' });
    const { books, sent } = stubbed(client, inTurn(first(), last, first(), forbidden()));
    same(await books.deleteWhere({ n: 1 }), { deleted: 205, at: '1.1', until: '1.8' });
    same(sent[1].url.search, '?n=1&cursor=c1');
    same(sent[1].headers['idempotency-key'], sent[0].headers['idempotency-key']);
    const error = await refused(books.deleteWhere({ n: 1 }, { idempotencyKey: 'mine' }));
    same([error.outcome, error.idempotencyKey, error.message.includes('200 documents')], ['unknown', 'mine', true]);
  },

  async 'A restore adds up the conflicts of its steps'(client) {
    const conflict = (/** @type {string} */ id) => ({ id, index: 'night', holder: 'h' });
    const { books } = stubbed(client, inTurn(
      json(200, { restored: 1, changed: 0, conflicts: 1, conflicting: [conflict('a')], invalid: 0, next: 'c1' }),
      json(200, { restored: 2, changed: 1, conflicts: 1, conflicting: [conflict('b')], invalid: 0, next: null })));
    same(await books.restore('2026'), { restored: 3, changed: 1, conflicts: 2, conflicting: ['a', 'b'].map(conflict) });
  },

  async 'putIndex waits while stored documents are checked, and reports a duplicate'(client) {
    const duplicate = json(409, { type: 'not-unique', detail: 'Twice.', index: 'email', holder: 'ann' });
    const { books, sent } = stubbed(client, inTurn(json(202, {}), json(202, {}), duplicate));
    const error = await refused(books.putIndex('email', { path: 'email', unique: true }));
    same([error.problem, error.index, error.holder], ['not-unique', 'email', 'ann']);
    same(new Set(sent.map(({ headers }) => headers['idempotency-key'])).size, 1);

    const slow = stubbed(client, () => json(202, {})).books;
    same((await refused(slow.putIndex('email', { path: 'email', unique: true }, { timeout: 50 }))).outcome, 'unknown');
  },

  async 'An onHint that throws does not fail the call'(client) {
    const failure = new Error('No hints, please.');
    const onHint = () => {
      throw failure;
    };
    const { books } = stubbed(client, () => json(201, { version: '1.1', hint: 'Odd.' }), { onHint });
    const { error } = console;

    /** @type {unknown[]} */
    const logged = [];
    console.error = (_, cause) => logged.push(cause);
    try {
      same([await books.putSchema({}), logged[0] === failure], [{ version: '1.1', hint: 'Odd.' }, true]);
    } finally {
      console.error = error;
    }
  },

  async 'A document that has the form of a result of get can be updated'(client) {
    const archived = { id: 'b', value: { n: 1 }, version: '1.1' };
    const { books } = stubbed(client, () => json(200, archived, { ETag: '"1.2"', 'Replica-Expires': 'never' }));
    same((await books.update('a', stored => ({ ...stored, n: 2 }))).value, { ...archived, n: 2 });
  },

  async "increment does not take a node's receipt for the document"(client) {
    const tag = { ETag: '"1.2"' };
    const { books } = stubbed(client, inTurn(json(200, { n: 2 }, tag), json(200, { id: 'a', version: '1.2' }, tag)));
    same(await books.increment('a', { n: 1 }), { id: 'a', version: '1.2', value: { n: 2 } });
    same(await books.increment('a', { n: 1 }), { id: 'a', version: '1.2' });
  },

  async "A feed since 'now' continues from a position"(client) {
    const events = [{ position: '1.2', changes: [{ id: 'a' }, { id: 'b' }] }];
    const { books, sent } = stubbed(client, inTurn(json(200, { next: '1.1' }), json(200, { events, next: '1.2' })));
    const { value } = await books.changes({ since: 'now' }).next();
    same([value?.position, sent[1].url.searchParams.get('since')], ['1.1', '1.1']);
  },

  async 'A lease is not returned if it may have expired before its answers came'(client) {
    /** @param {Sent} sent */
    async function respond({ method, number }) {
      if (method === 'GET') {
        return json(404, { type: 'not-found' });
      }

      const isLate = number <= 3; // the first acquisition, and its renewal
      await new Promise(resolve => setTimeout(resolve, isLate ? 1_000 : 0));
      return json(200, { position: `1.${number}` });
    }

    const lease = await stubbed(client, respond).store.lease('report', { ttl: 1_000 });
    await lease.release();
    same(lease.token === '1.2', false);
  },

  async "A lease's signal aborts when renewals get no answer"(client) {
    /** @param {Sent} sent */
    function respond(sent) {
      if (sent.method === 'GET') {
        return json(404, { type: 'not-found' });
      }

      return isHeld ? neverAnswer(sent) : agree(sent);
    }

    let isHeld = false;
    const lease = await stubbed(client, respond).store.lease('report', { ttl: 1_000 });
    isHeld = true;
    await until(() => lease.signal.aborted);
    const { reason } = lease.signal;
    same([reason.lease, reason.message], ['report', "The lease 'report' was not renewed in time."]);
  },
};

/** @param {Client} client */
export async function all(client) {
  // Older versions of Safari lack these.
  Reflect.deleteProperty(AbortSignal, 'any');
  Reflect.deleteProperty(URL, 'canParse');
  await runAll(RULES, client);
}
