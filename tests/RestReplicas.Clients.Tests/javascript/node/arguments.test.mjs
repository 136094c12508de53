// Any JavaScript value in any argument arrives unchanged, or ends in a TypeError without a write.
import { inspect } from 'node:util';
import { same, toArray } from '../support/checks.mjs';
import { SEED } from '../support/environment.mjs';
import { STORED, stubbed } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';
import { bodyOf, isBody, isFilter, isFilterText, isPlain, isSameJson, isSegment, isText } from './comparisons.mjs';
import { valuesFor } from './values.mjs';

/** @import { Sent } from '../support/stubs.mjs' */

/**
 * @typedef {object} Slot An argument of a call.
 * @property {(books: any, store: any, value: any) => unknown} call
 * @property {(value: any, sent: Sent) => boolean} arrives Whether the last request has the value.
 */

const GENERATED_VALUES = 100;

/** @type {Record<string, Slot>} */
const SLOTS = {
  'the document of put': { call: (books, _, value) => books.put('a', value), arrives: isBody },
  'the document of add': { call: (books, _, value) => books.add(value), arrives: isBody },
  'a field of a document': {
    call: (books, _, value) => books.put('a', { value }),
    arrives: (value, sent) => isBody({ value }, sent),
  },
  'a patch': { call: (books, _, value) => books.patch('a', value), arrives: isBody },
  'the patch of patchWhere': { call: (books, _, value) => books.patchWhere('n=1', value), arrives: isBody },
  'the schema': { call: (books, _, value) => books.putSchema(value), arrives: isBody },
  'a field that update adds': {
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
  'an amount of increment': {
    call: (books, _, value) => books.increment('a', { n: value }),
    arrives: (value, sent) => Number(value) === bodyOf(sent)[0].value,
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
  'a value in where': {
    call: (books, _, value) => books.where({ n: value }).delete(),
    arrives(value, sent) {
      const { n } = bodyOf(sent).where;
      const compared = typeof n === 'object' && String(Object.keys(n)) === '$eq' ? n.$eq : n;
      const isSame = typeof value === 'bigint' ? Number(value) === compared : isSameJson(value, compared);
      return isSame && compared !== null && (typeof n !== 'object' || compared !== n);
    },
  },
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
  'the options of put': {
    call: (books, _, value) => books.put('a', {}, value),
    arrives: value => (value ?? null) === null || (isPlain(value) && Object.values(value).every(v => v === undefined)),
  },
  'the option ifVersion': {
    call: (books, _, value) => books.put('a', {}, { ifVersion: value }),
    arrives(value, { headers }) {
      const condition = headers['if-none-match'] === '*' ? null : headers['if-match']?.slice(1, -1);
      return value === condition;
    },
  },
  'the option expires': {
    call: (books, _, value) => books.put('a', {}, { expires: value }),
    arrives: (value, { url }) => value === undefined || isText(value, url.searchParams.get('expires')),
  },
  'the option idempotencyKey': {
    call: (books, _, value) => books.put('a', {}, { idempotencyKey: value }),
    arrives: (value, { headers }) => (value ?? '') === '' || isText(value, headers['idempotency-key']),
  },
  'the option actor': {
    call: (books, _, value) => books.put('a', {}, { actor: value }),
    arrives(value, { headers }) {
      return (value ?? null) === null || isText(value, decodeURIComponent(headers['replica-actor']));
    },
  },
};

/**
 * Returns whether the value was sent or refused, and fails if it was changed.
 * @param {Slot} slot
 * @param {unknown} value
 * @param {string} title
 */
async function check({ call, arrives }, value, title) {
  const { books, store, sent } = stubbed();
  try {
    await call(books, store, value);
  } catch (error) {
    const isOnlyReadOfUpdate = String(call).includes('update') && sent.every(({ method }) => method === 'GET');
    if (error instanceof TypeError && (sent.length === 0 || isOnlyReadOfUpdate)) {
      return 'refused';
    }

    throw new Error(`${title} has caused ${error} after ${sent.length} requests`, { cause: error });
  }

  const last = sent[sent.length - 1];
  if (!arrives(value, last)) {
    throw new Error(`${title} has become ${last.method} ${last.url} ${last.body}`, { cause: value });
  }

  return 'sent';
}

for (const [index, [name, slot]] of Object.entries(SLOTS).entries()) {
  test(`Any value as ${name} is sent unchanged or refused with a TypeError (SEED=${SEED})`, async () => {
    // Each test has a generator of its own, so that it gets the same values when it runs alone.
    const values = valuesFor(SEED * 1_000 + index, GENERATED_VALUES);
    const outcomes = new Set();
    for (const [number, value] of values.entries()) {
      outcomes.add(await check(slot, value, `Value ${number}, ${inspect(value, { depth: null })},`));
    }

    same([...outcomes].sort(), ['refused', 'sent']);
  });
}
