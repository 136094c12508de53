// A bulk change returns only if it has done all its work, and its errors describe the whole call.
import { refused, same } from '../support/checks.mjs';
import { json } from '../support/responses.mjs';
import { inTurn, stubbed } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';

/** @typedef {ReturnType<typeof stubbed>['books']} Books */

const NAMED = { 'Replica-Request': 's1.3' };

const unfitDocuments = [{ id: 'a', reason: 'No money.' }];

const patchParts = () => inTurn(
  json(200, { patched: 200, unfit: 1, unfitDocuments, next: 'c1' }, NAMED),
  json(200, { patched: 5, unfit: 0, next: null }, NAMED));

/** @type {Record<string, (books: Books, options: { allowIncomplete?: boolean }) => Promise<unknown>>} */
const PATCHES = {
  patchWhere: (books, options) => books.patchWhere({ n: 1 }, { n: 2 }, options),
  patch: (books, options) => books.where({ n: 1 }).patch({ n: 2 }, options),
  modify: (books, options) => books.where({ n: 1 }).modify({ n: 2 }, options),
};

for (const [name, call] of Object.entries(PATCHES)) {
  test(`${name} with an unfit document finishes, and then throws with the whole result`, async () => {
    const { books, sent } = stubbed(patchParts());
    const error = await refused(call(books, {}));
    same(error.result, { patched: 205, unfit: 1, unfitDocuments });
    same([error.outcome, error.statusCode, error.problem], ['applied', 409, 'incomplete']);
    same([error.request, error.result?.request], ['s1.3', 's1.3']);
    same(sent.map(({ headers }) => headers['idempotency-key']), [error.idempotencyKey, error.idempotencyKey]);
    same(error.message, "The call has changed 205 documents, and left 1 matching documents unchanged. "
      + "For example, 'a': No money. To undo the changes, call restore({ request: 's1.3' }). "
      + 'To accept this in later calls, pass the option { allowIncomplete: true }.');
  });

  test(`${name} with allowIncomplete returns the result, and does not send the option`, async () => {
    const { books, sent } = stubbed(patchParts());
    same(await call(books, { allowIncomplete: true }), { patched: 205, unfit: 1, unfitDocuments });
    same(sent.some(({ target, body }) => `${target}${body}`.includes('allowIncomplete')), false);
  });
}

test('restore throws if any part is incomplete, unless that is allowed', async () => {
  const skippedDocuments = [{ id: 'a', reason: 'Written since.' }];
  const books = () => stubbed(inTurn(
    json(200, { restored: 2, skipped: 1, skippedDocuments, incomplete: true, next: 'c1' }, NAMED),
    json(200, { restored: 3, skipped: 0, next: null }, NAMED))).books;
  const expected = { restored: 5, skipped: 1, skippedDocuments, incomplete: true };

  const error = await refused(books().restore('s1.1'));
  same([error.result, error.outcome, error.request], [expected, 'applied', 's1.3']);
  same(error.message.includes("'a': Written since."), true);
  same((await refused(books().where({ n: 1 }).restore('s1.1'))).result, expected);
  same(await books().where({ n: 1 }).restore('s1.1', { allowIncomplete: true }), expected);
});

test('restore does not throw for skipped documents alone', async () => {
  const { books } = stubbed(() => json(200, { restored: 2, skipped: 7, next: null }));
  same(await books.restore('2026'), { restored: 2, skipped: 7 });
});

test('An expired cursor leaves the outcome unknown, and the error does not advise a repeat', async () => {
  const { books } = stubbed(inTurn(
    json(200, { deleted: 200, next: 'c1' }, NAMED),
    json(410, { type: 'cursor-expired', detail: 'Expired.', outcome: 'none' })));
  const error = await refused(books.deleteWhere({ n: 1 }));
  same([error.outcome, error.problem, error.request], ['unknown', 'cursor-expired', 's1.3']);
  same(error.message.includes('repeat'), false);
});

for (const [outcome, expected] of [['committed', 'applied'], ['unknown', 'unknown'], ['none', 'notApplied']]) {
  test(`A 409 with the outcome ${outcome} is reported as ${expected}`, async () => {
    const { store } = stubbed(() => json(409, { detail: 'No.', outcome }, { 'Replica-Position': '1.4' }));
    same((await refused(store.read('/v1/books?n=1', { method: 'PATCH', body: '{}' }))).outcome, expected);
  });
}

test("A change that no retry can finish fails with the node's advice and the request's name", async () => {
  const unknown = json(504, { type: 'outcome-unknown', detail: 'Check or undo.', outcome: 'unknown' }, NAMED);
  const crash = () => json(500, { type: 'internal-error', detail: 'Oops.' }); // ends the call without a timeout
  const { books } = stubbed(inTurn(unknown, crash(), crash(), crash()));
  const error = await refused(books.deleteWhere({ n: 1 }));
  same([error.outcome, error.request], ['unknown', 's1.3']);
  same(error.message.endsWith("Check or undo. It may have happened: the request's name, for an undo, is s1.3."), true);
});

test("A list filters by a field named 'all' with an operator", async () => {
  const { books, sent } = stubbed();
  await books.page({ all: true });
  same(sent[0].target, '?all[eq]=true');
});
