// The JSON Patch that update computes from what its function has changed.
import { same } from '../support/checks.mjs';
import { DOCUMENT_HEADERS, raw, written } from '../support/responses.mjs';
import { stubbedCluster } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';

/** @param {string} document as JSON, because JavaScript would round its long numbers */
function clusterWith(document) {
  return stubbedCluster(({ method }) => method === 'GET' ? raw(200, document, DOCUMENT_HEADERS) : written());
}

/**
 * Updates a stored document, and returns the patch that was sent.
 * @param {string} document
 * @param {(document: any) => any} change
 */
async function patchOf(document, change) {
  const { books, sent } = clusterWith(document);
  await books.update('a', change);
  return JSON.parse(sent[1].body ?? '');
}

test('update sends only the element that was appended to a nested array', async () => {
  const patch = await patchOf('{"a":1,"b":{"c":[1,2]}}', document => {
    document.b.c.push(3);
  });
  same(patch, [{ op: 'add', path: '/b/c/2', value: 3 }]);
});

test('update removes a missing field, stores null, and escapes / and ~ in field names', async () => {
  const patch = await patchOf('{"a":1,"b/~":2}', () => ({ 'b/~': null }));
  same(patch, [{ op: 'remove', path: '/a' }, { op: 'replace', path: '/b~1~0', value: null }]);
});

test('update does not rewrite long integers when elements beside them change', async () => {
  const patch = await patchOf('{"a":[5,1234567890123456789,6,{"b":1234567890123456781,"c":1}]}', document => {
    document.a = document.a.filter((/** @type {any} */ element) => element > 9 || element.b);
    document.a[1].c = {};
  });
  same(patch, [
    { op: 'remove', path: '/a/0' },
    { op: 'remove', path: '/a/1' },
    { op: 'replace', path: '/a/1/c', value: {} },
  ]);
});

test('update replaces an array with an object, and removes a field that is undefined', async () => {
  const patch = await patchOf('{"a":[1],"b":{}}', () => ({ a: {}, b: undefined }));
  same(patch, [{ op: 'replace', path: '/a', value: {} }, { op: 'remove', path: '/b' }]);
});

test('update copies large numbers that JavaScript has not rounded', async () => {
  const stored = '{"a":6.02e23,"b":12345678901234568}';
  same(await patchOf(stored, document => ({ ...document, c: document.a, d: document.b, e: 2 ** 60 })), [
    { op: 'add', path: '/c', value: 6.02e23 },
    { op: 'add', path: '/d', value: 12345678901234568 },
    { op: 'add', path: '/e', value: 2 ** 60 },
  ]);
});

test('update replaces the whole array if more than 1,000 elements have changed', async () => {
  const patch = await patchOf(`{"a":[${Array(1001).fill(1)}]}`, document => {
    document.a.fill(2);
  });
  same(patch, [{ op: 'replace', path: '/a', value: Array(1001).fill(2) }]);
});
