// Numbers that JavaScript would round.
import { refused, same } from '../support/checks.mjs';
import { DOCUMENT_HEADERS, raw, written } from '../support/responses.mjs';
import { stubbed } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';

const THIRD = '0.3333333333333333333333333333';
const OTHER_THIRD = '0.3333333333333333333333333334';

/** @param {string} body the JSON of each read */
function nodeWith(body) {
  return stubbed(({ method }) => method === 'GET' ? raw(200, body, DOCUMENT_HEADERS) : written());
}

const typed = (/** @type {unknown} */ value) => `${typeof value} ${value}`;

test('An integer is a BigInt from 2 ** 53 on', async () => {
  const integers = '9007199254740991,9007199254740993,-9007199254740993,1234567890123456800';
  const { books } = nodeWith(`{"n":[${integers},1.5e300,"9007199254740993"]}`);
  same((await books.get('a'))?.value.n.map(typed), [
    'number 9007199254740991', 'bigint 9007199254740993', 'bigint -9007199254740993', 'bigint 1234567890123456800',
    'number 1.5e+300', 'string 9007199254740993',
  ]);
});

test('A document with a long integer is put as it was read', async () => {
  const stored = '{"n":9007199254740993,"lines":[{"id":18446744073709551615}]}';
  const { books, sent } = nodeWith(stored);
  await books.put('a', (await books.get('a'))?.value);
  same(sent[1].body, stored);
});

test('Totals keep long integers as keys, bounds and sums', async () => {
  const totals = '"sum":{"n":9007199254740993},"max":{"n":9007199254740993}';
  const { books } = nodeWith(`{"items":[{"by":{"k":9007199254740995},"count":1,${totals}}],"next":null}`);
  const [{ by, sum, max }] = (await books.summarize({}, { group: 'k', sum: 'n', max: 'n' })).items;
  same([by.k, sum.n, max.n].map(typed), ['bigint 9007199254740995', ...Array(2).fill('bigint 9007199254740993')]);
});

/**
 * The test's name, the stored document, the function of an update, and the values that its patch writes.
 * @type {[string, string, (document: any) => unknown, string[]][]}
 */
const UPDATES = [
  [
    'reverses a list of objects', `{"lines":[{"share":${THIRD}},{"share":1}]}`,
    ({ lines }) => void lines.reverse(), ['1', THIRD],
  ],
  [
    'swaps objects whose numbers differ only in the lost digits', `{"a":[{"n":${THIRD}},{"n":${OTHER_THIRD}}]}`,
    ({ a }) => void a.reverse(), [OTHER_THIRD, THIRD],
  ],
  ['sorts a list of numbers', `{"a":[1,${THIRD}]}`, ({ a }) => void a.sort(), [THIRD, '1']],
  ['moves a number too large for a double', '{"a":[1e999,1]}', ({ a }) => void a.reverse(), ['1', '1e999']],
  ['copies a long decimal', `{"a":${THIRD}}`, document => ({ ...document, b: document.a }), [THIRD]],
  ['adds to a long integer', '{"a":9007199254740993}', document => void (document.a += 2n), ['9007199254740995']],
  ['clones the document', `{"a":{"b":${THIRD}},"c":1}`, document => ({ ...structuredClone(document), c: 2 }), ['2']],
  ['renames a field', '{"a":33.330000000000000001}', ({ a }) => ({ b: a }), ['33.330000000000000001']],
  ['copies the document around a number that reads as 0', '{"a":1e-400}', document => ({ ...document, b: 2 }), ['2']],
  ['appends to a list of nearly equal numbers', `{"a":[${THIRD},${OTHER_THIRD}]}`, ({ a }) => void a.push(5), ['5']],
];

for (const [action, stored, change, expected] of UPDATES) {
  test(`An update that ${action} rounds nothing`, async () => {
    const { books, sent } = nodeWith(stored);
    await books.update('a', change);
    same(sent[1].body?.match(/(?<="value":)[^}]+/g), expected);
  });
}

/** @type {[string, string, (document: any) => unknown][]} */
const UNCERTAIN = [
  ['copies one of them', `{"a":[{"n":${THIRD}},{"n":${OTHER_THIRD}}]}`, ({ a }) => ({ a: [{ ...a[1] }] })],
  ['removes one of them', `{"a":[${THIRD},${OTHER_THIRD},5]}`, ({ a }) => void a.shift()],
  ['adds an integer that equals one', '{"a":[{"n":1.00000000000000000001}]}', ({ a }) => void a.push({ n: 1 })],
];

for (const [action, stored, change] of UNCERTAIN) {
  test(`An update is refused if numbers read alike, and it ${action}`, async () => {
    const { books, sent } = nodeWith(stored);
    const { name, message } = await refused(books.update('a', change));
    same([name, message.includes('JSON Patch')], ['TypeError', true], message);
    same(sent.map(({ method }) => method), ['GET', 'GET']);
  });
}
