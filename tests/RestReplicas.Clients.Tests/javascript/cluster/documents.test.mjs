// Single documents on real nodes. ProxyHeadersTests runs these through nginx, too.
import { refused, same } from '../support/checks.mjs';
import { connect, newCollection } from '../support/cluster.mjs';
import { test } from '../support/test.mjs';

const WRITES = { 'a document': {}, 'a document that expires': { expires: '12h' } };

for (const [kind, options] of Object.entries(WRITES)) {
  test(`After an update of ${kind}, get returns the new value and version, and the same expiry`, async () => {
    const documents = newCollection();
    await documents.put('a', { text: 'é' }, options);
    const expiresAt = (await documents.get('a'))?.expiresAt;
    same(typeof expiresAt, 'expires' in options ? 'string' : 'undefined');
    const { value, version } = await documents.update('a', document => ({ ...document, n: 1 }));
    same(await documents.get('a'), { id: 'a', value, version, expiresAt });
  });

  test(`add is refused with 412 for the id of ${kind}`, async () => {
    const documents = newCollection();
    await documents.put('a', { text: 'é' }, options);
    same((await refused(documents.add('a', {}))).statusCode, 412);
  });
}

test('update keeps the digits of an integer that JavaScript would round', async () => {
  const documents = newCollection();
  await documents.put('a', '{"text":"é","long":12345678901234567890}');
  await documents.update('a', document => ({ ...document, n: 1 }));
  const response = await connect().fetch(`${documents.path}/a?consistency=linearizable`);
  same(await response.text(), '{"text":"é","long":12345678901234567890,"n":1}');
});

test('delete returns whether the document existed, and get then returns null', async () => {
  const documents = newCollection();
  await documents.put('a', {});
  same([await documents.delete('a'), await documents.delete('a'), await documents.get('a')], [true, false, null]);
});

test('Fifty concurrent updates of one document are all applied', async () => {
  const documents = newCollection();
  await documents.put('a', { n: 0 });
  await Promise.all(Array.from({ length: 50 }, () => documents.update('a', document => {
    document.n++;
  })));
  same((await documents.get('a'))?.value, { n: 50 });
});

test("A change feed since a document's version begins with the next change", async () => {
  const documents = newCollection();
  const { version } = await documents.put('a', { n: 0 });
  await documents.update('a', () => ({ n: 1 }));
  const feed = documents.changes({ since: version });
  const { value: change } = await feed.next();
  await feed.return();
  same([change?.id, change?.position !== version], ['a', true]);
});
