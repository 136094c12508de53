// What the function that is passed to update may return.
import { refused, same } from '../support/checks.mjs';
import { json } from '../support/responses.mjs';
import { STORED, stubbed } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';

/**
 * Returns a function for update that changes its argument, and then returns something.
 * @param {(book: any) => unknown} change
 * @param {(book: any) => unknown} result
 * @returns {(book: any) => unknown}
 */
function changing(change, result) {
  return book => {
    change(book);
    return result(book);
  };
}

/** @type {Record<string, (book: any) => unknown>} */
const REFUSED = {
  'the object that it has assigned to a field': book => book.address = { city: 'Bergen' },
  'a field that it has set with ??=': book => book.address ??= {},
  'a field that it has changed with Object.assign': book => Object.assign(book.address, { zip: '1' }),
  'an element that it has removed': book => book.lines.pop(),
  'the length of an array, from push': book => book.lines.push({ n: 2 }),
  'the array of removed elements, from splice': book => book.lines.splice(0, 1),
  'the Date that it has assigned to a field': book => book.paidAt = new Date(0),
  'the number that it has assigned to a field': book => book.price += 1,
  'a document with NaN': book => ({ ...book, price: book.price + book.extra }),
  'a document with Infinity': book => ({ ...book, price: book.price / 0 }),
  'a promise of the object that it has assigned to a field': async book => book.address = { city: 'Bergen' },
  'an unrelated object after adding a field': changing(book => book.paid = true, () => ({ ok: true })),
  'the old document after changing a nested field': changing(book => book.address.city = 'Bergen', () => STORED),
  'only the field that it has changed': changing(book => book.price = 1, () => ({ price: 1 })),
  'an unrelated object after deleting a field': changing(book => delete book.price, () => ({ ok: true })),
  'the old document after deleting a field': changing(book => delete book.price, () => STORED),
  'the document wrapped as a result of get': book => ({ id: 'a', value: book, version: '1.1' }),
  'a result of get with an added field': () => ({ id: 'a', value: STORED, version: '1.1', paid: true }),
};

for (const [result, change] of Object.entries(REFUSED)) {
  test(`update throws a TypeError and writes nothing if its function returns ${result}`, async () => {
    const { books, sent } = stubbed();
    const error = await refused(books.update('a', change));
    same([error.name, sent.map(({ method }) => method)], ['TypeError', ['GET', 'GET']], error.message);
  });
}

/** @type {Record<string, [(book: any) => unknown, object]>} */
const ACCEPTED = {
  'a new document': [() => ({ guest: 'Bo' }), { guest: 'Bo' }],
  'a copy with its changes and another field':
    [changing(book => book.paid = true, book => ({ ...book, n: 1 })), { ...STORED, paid: true, n: 1 }],
  'a copy that changes the same field again':
    [changing(book => book.price = 1, book => ({ ...book, price: 2 })), { ...STORED, price: 2 }],
  'a copy after setting a field to undefined':
    [changing(book => book.price = undefined, book => ({ ...book })), { ...STORED, price: undefined }],
  'some fields, among them the changed one':
    [changing(book => book.price = 1, book => ({ guest: book.guest, price: 1 })), { guest: 'Ida', price: 1 }],
};

for (const [result, [change, expected]] of Object.entries(ACCEPTED)) {
  test(`update stores the result if its function returns ${result}`, async () => {
    same((await stubbed().books.update('a', change)).value, expected);
  });
}

test('update accepts a stored document that looks like a result of get', async () => {
  const archived = { id: 'b', value: { n: 1 }, version: '1.1' };
  const { books } = stubbed(() => json(200, archived, { ETag: '"1.2"', 'Replica-Expires': 'never' }));
  same((await books.update('a', stored => ({ ...stored, n: 2 }))).value, { ...archived, n: 2 });
});
