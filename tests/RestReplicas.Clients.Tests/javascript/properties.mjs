// Any JavaScript value in any argument arrives unchanged, or ends in a TypeError without a write.
import { STORED, stubbed, toArray } from './stubs.mjs';

/** @import { Client, Sent } from './stubs.mjs' */

/**
 * @typedef {object} Slot An argument of a call.
 * @property {(books: any, store: any, value: any) => unknown} call
 * @property {(value: any, sent: Sent) => boolean} arrives Whether the last request has the value.
 */

class Booking {
  room = 12;
}

/** Values without parts. @type {(() => unknown)[]} */
const LEAVES = [
  ...[undefined, null, true, false, 0, -0, 1, -17, 0.1, 1e21, 2 ** 53, NaN, Infinity, -Infinity, 10n, Symbol('s')],
  ...['', ' ', 'a', '17', '7.10', 'a,b', ' a ', '"a"', '"a', 'a&b=c+d%20#', '\\'],
  ...['é😀', '\ud83d', '\n', '..', '_changes'],
].map(value => /** @type {() => unknown} */ (() => value)).concat(
  () => () => 1,
  () => new Date(1e12),
  () => new Date(NaN),
  () => new Map([['a', 1]]),
  () => new Set([1]),
  () => Promise.resolve({}),
  () => /a/,
  () => new Error('no'),
  () => new Uint8Array(2),
  () => new Booking(),
  () => Object.create({ inherited: 1 }),
  () => Object.create(null),
  () => Object(1),
  () => new Array(2),
  () => ({ toJSON: () => 'json' }),
  () => ({ toJSON: () => NaN }),
);

const NAMES = ['a', 'b', '', '0', 'a/b~', '__proto__', 'constructor', 'length'];

/** @type {Record<string, Slot>} */
const SLOTS = {
  'the document of put': { call: (books, _, value) => books.put('a', value), arrives: isBody },
  'the document of add': { call: (books, _, value) => books.add(value), arrives: isBody },
  'a member of a document': {
    call: (books, _, value) => books.put('a', { value }),
    arrives: (value, sent) => isBody({ value }, sent),
  },
  'the patch': { call: (books, _, value) => books.patch('a', value), arrives: isBody },
  'the patch of patchWhere': { call: (books, _, value) => books.patchWhere('n=1', value), arrives: isBody },
  'the schema': { call: (books, _, value) => books.putSchema(value), arrives: isBody },
  'a member that update adds': {
    call: (books, _, value) => books.update('a', () => ({ ...STORED, value })),
    arrives: (value, sent) => isSameJson(value, bodyOf(sent)[0]?.value),
  },
  'the document of a batch': {
    call: (books, store, value) => store.batch().put(books, 'a', value).execute(),
    arrives: (value, sent) => isSameJson(value, bodyOf(sent).operations[0].document),
  },
  'the id in a batch': {
    call: (books, store, value) => store.batch().delete(books, value).execute(),
    arrives: (value, sent) => isText(value, bodyOf(sent).operations[0].id),
  },
  'the version in a batch': {
    call: (books, store, value) => store.batch().check(books, 'a', value).execute(),
    arrives: (value, sent) => value === (bodyOf(sent).operations[0].ifMatch ?? null),
  },
  'an amount': {
    call: (books, _, value) => books.increment('a', { n: value }),
    arrives: (value, sent) => value === bodyOf(sent)[0].value,
  },
  "an index's path": {
    call: (books, _, value) => books.putIndex('i', { paths: ['a', value] }),
    arrives: (value, sent) => value === bodyOf(sent).paths[1],
  },
  'the id of put': { call: (books, _, value) => books.put(value, {}), arrives: isSegment(3) },
  'the id of delete': { call: (books, _, value) => books.delete(value), arrives: isSegment(3) },
  'the id of versions': { call: (books, _, value) => toArray(books.versions(value)), arrives: isSegment(3) },
  "the collection's name": { call: (_, store, value) => store.collection(value).delete('a'), arrives: isSegment(2) },
  "an index's name": { call: (books, _, value) => books.deleteIndex(value), arrives: isSegment(4) },
  'a filter of a list': {
    call: (books, _, value) => toArray(books.list({ n: value })),
    arrives: (value, sent) => value === undefined ? sent.url.search === '' : isFilter(value, sent),
  },
  'a filter of deleteWhere': { call: (books, _, value) => books.deleteWhere({ m: 1, n: value }), arrives: isFilter },
  'a filter of restore': { call: (books, _, value) => books.restore('2026', { n: value }), arrives: isFilter },
  'an element of [in]': {
    call: (books, _, value) => books.page({ 'n[in]': ['first', value] }),
    arrives(value, { url }) {
      const items = url.searchParams.get('n[in]')?.match(/"(?:[^"\\]|\\.)*"|[^,]+/gs) ?? [];
      return items.length === 2 && isFilterText(value, items[1].replace(/^ +| +$/g, ''));
    },
  },
  'the query of restore': {
    call: (books, _, value) => books.restore('2026', value),
    arrives(value, { url }) {
      const filters = [...url.searchParams.keys()].filter(name => name !== '.at');
      const isWithout = value === undefined || value === '';
      return isWithout || typeof value === 'string' || (isPlain(value) && String(Object.keys(value)) === `${filters}`);
    },
  },
  'the time of restore': {
    call: (books, _, value) => books.restore(value),
    arrives: (value, { url }) => isText(value, url.searchParams.get('.at')),
  },
  'the options': {
    call: (books, _, value) => books.put('a', {}, value),
    arrives: value => (value ?? null) === null || (isPlain(value) && Object.values(value).every(v => v === undefined)),
  },
  ifVersion: {
    call: (books, _, value) => books.put('a', {}, { ifVersion: value }),
    arrives(value, { headers }) {
      const condition = headers['if-none-match'] === '*' ? null : headers['if-match']?.slice(1, -1);
      return value === condition;
    },
  },
  expires: {
    call: (books, _, value) => books.put('a', {}, { expires: value }),
    arrives: (value, { url }) => value === undefined || isText(value, url.searchParams.get('expires')),
  },
  idempotencyKey: {
    call: (books, _, value) => books.put('a', {}, { idempotencyKey: value }),
    arrives: (value, { headers }) => (value ?? '') === '' || isText(value, headers['idempotency-key']),
  },
  actor: {
    call: (books, _, value) => books.put('a', {}, { actor: value }),
    arrives(value, { headers }) {
      return (value ?? null) === null || isText(value, decodeURIComponent(headers['replica-actor']));
    },
  },
};

/**
 * Tries every leaf in every slot, and then generated values.
 * @param {Client} client
 * @param {number} seed
 * @param {number} count of generated values for each slot
 */
export async function all(client, seed, count) {
  const random = generator(seed);
  for (const [name, slot] of Object.entries(SLOTS)) {
    const values = [...LEAVES.map(make => make()), ...Array.from({ length: count }, () => anyValue(random, 3))];
    const outcomes = new Set();
    for (const [number, value] of values.entries()) {
      outcomes.add(await check(client, slot, value, `SEED=${seed}, ${name}, value ${number}`));
    }

    if (outcomes.size < 2) {
      throw new Error(`All values in ${name} were ${[...outcomes]}.`);
    }
  }
}

/**
 * @param {Client} client
 * @param {Slot} slot
 * @param {unknown} value
 * @param {string} title
 */
async function check(client, { call, arrives }, value, title) {
  const { books, store, sent } = stubbed(client);
  try {
    await call(books, store, value);
  } catch (error) {
    const isOnlyReadOfUpdate = String(call).includes('update') && sent.length === 1;
    if (error instanceof TypeError && (sent.length === 0 || isOnlyReadOfUpdate)) {
      return 'refused';
    }

    throw new Error(`${title}: ${error} after ${sent.length} requests`, { cause: error });
  }

  const last = sent[sent.length - 1];
  if (!arrives(value, last)) {
    throw new Error(`${title} has become ${last.method} ${last.url} ${last.body}`, { cause: value });
  }

  return 'sent';
}

/**
 * Whether parsed JSON is the value: with toJSON applied and undefined members left out, but nothing else changed.
 * @param {any} given
 * @param {any} parsed
 * @returns {boolean}
 */
function isSameJson(given, parsed) {
  if (given instanceof Date) {
    return given.getTime() === Date.parse(parsed);
  }

  const value = typeof given?.toJSON === 'function' ? given.toJSON() : given;
  if (Array.isArray(value)) {
    return Array.isArray(parsed) && parsed.length === value.length && parsed.every((v, i) => isSameJson(value[i], v));
  }

  if (!isPlain(value)) {
    return value === parsed;
  }

  const names = Object.keys(value).filter(name => value[name] !== undefined);
  return isPlain(parsed)
    && String(names) === String(Object.keys(parsed))
    && names.every(name => isSameJson(value[name], parsed[name]));
}

/** @param {any} value */
function isPlain(value) {
  const prototypes = [null, Object.prototype, Booking.prototype];
  return typeof value === 'object' && value !== null && prototypes.includes(Object.getPrototypeOf(value));
}

/**
 * Whether a text in a URL or a header stands for the value.
 * @param {any} given
 * @param {string | null} text
 */
function isText(given, text) {
  if (given instanceof Date) {
    return given.getTime() === Date.parse(text ?? '');
  }

  const value = typeof given?.toJSON === 'function' ? given.toJSON() : given;
  const isScalar = value === null || ['string', 'boolean', 'bigint'].includes(typeof value) || Number.isFinite(value);
  return isScalar && String(value) === text;
}

/** @type {Slot['arrives']} */
function isBody(value, sent) {
  return isSameJson(value, bodyOf(sent));
}

/** @type {Slot['arrives']} */
function isFilter(value, { url }) {
  const [text, ...more] = url.searchParams.getAll('n');
  const only = Array.isArray(value) && value.length === 1 ? value[0] : value;
  return Boolean(text) && more.length === 0 && isFilterText(only, text);
}

/**
 * @param {number} index
 * @returns {Slot['arrives']}
 */
function isSegment(index) {
  return (value, { url }) => ['string', 'number', 'bigint'].includes(typeof value)
    && isText(value, decodeURIComponent(url.pathname.split('/')[index]));
}

/**
 * Whether a node reads a filter's text as the value. A value that the program has quoted stays as it is.
 * @param {unknown} value
 * @param {string} text
 */
function isFilterText(value, text) {
  const unquoted = text.startsWith('"') ? JSON.parse(text) : text;
  return value === '"a"' ? text === value : isText(value, unquoted);
}

/** @param {Sent} sent */
function bodyOf({ body = '' }) {
  return JSON.parse(body);
}

/**
 * @param {(below: number) => number} random
 * @param {number} depth
 * @returns {unknown}
 */
function anyValue(random, depth) {
  const parts = () => Array.from({ length: random(3) }, () => anyValue(random, depth - 1));
  switch (depth === 0 ? 0 : random(3)) {
    case 0:
      return LEAVES[random(LEAVES.length)]();
    case 1:
      return parts();
    default:
      return Object.fromEntries(parts().map(part => [NAMES[random(NAMES.length)], part]));
  }
}

/**
 * A linear congruential generator, so that a seed replays the values.
 * @param {number} seed
 */
function generator(seed) {
  let state = seed;
  return (/** @type {number} */ below) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor(state / 2 ** 32 * below);
  };
}
