// Signals, timeouts and return() end calls that wait.
import { refused, same, until } from '../support/checks.mjs';
import { item, json, written } from '../support/responses.mjs';
import { agree, neverAnswer, stubbed, stubbedCluster } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';

test('A call whose signal has aborted sends nothing', async () => {
  const { books, sent } = stubbed();
  const error = await refused(books.put('a', {}, { signal: AbortSignal.abort() }));
  same([error.name, error.outcome, sent.length], ['AbortError', 'notApplied', 0]);
});

test('A write that is aborted after it was sent has an unknown outcome', async () => {
  const controller = new AbortController();
  const { books } = stubbedCluster(sent => {
    controller.abort();
    return neverAnswer(sent);
  });
  const error = await refused(books.put('a', {}, { signal: controller.signal }));
  same([error.name, error.outcome], ['AbortError', 'unknown']);
});

test('A signal ends a list in the middle of a page', async () => {
  const controller = new AbortController();
  const { books } = stubbed(() => json(200, { items: [item('a'), item('b')], next: null }));
  const list = books.list({}, { signal: controller.signal });
  await list.next();
  controller.abort();
  same((await refused(list.next())).name, 'AbortError');
});

test('A signal ends an update that waits for another update of the same document', async () => {
  const { books } = stubbed();
  const controller = new AbortController();
  books.update('a', () => new Promise(() => {}));
  const second = books.update('a', () => {}, { signal: controller.signal });
  controller.abort();
  same((await refused(second)).name, 'AbortError');
});

test('An update with a timeout ends although an earlier update of the same document never does', async () => {
  const { books } = stubbedCluster(sent => sent.method === 'GET' ? agree(sent) : written());
  books.update('a', () => new Promise(() => {}));
  await Promise.allSettled([books.update('a', () => {}, { timeout: 50 })]);
});

test('return() ends a change feed that waits, and aborts its request', async () => {
  const { books, sent } = stubbed(neverAnswer);
  const feed = books.changes({ since: '1.1' });
  const waiting = feed.next();
  await until(() => sent.length === 1);
  await feed.return();
  same([(await waiting).done, sent[0].signal.aborted], [true, true]);
});

test('A signal ends a change feed that waits', async () => {
  const { books, sent } = stubbed(neverAnswer);
  const controller = new AbortController();
  const waiting = books.changes({ since: '1.1', signal: controller.signal }).next();
  await until(() => sent.length === 1);
  controller.abort();
  same((await refused(waiting)).name, 'AbortError');
});
