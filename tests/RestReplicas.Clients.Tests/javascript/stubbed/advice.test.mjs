// What the client says about late repetitions and converted validators.
import { refused, same } from '../support/checks.mjs';
import { json } from '../support/responses.mjs';
import { stubbed } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';

test('A late repetition of modify succeeds, and only reading its value fails', async () => {
  const call = stubbed(() => json(200, { id: 'a', version: '1.2' })).books.modify('a', { n: 1 });
  same(await call, { id: 'a', version: '1.2' });
  same((await refused(call.then(result => result.value))).message.includes('Call get()'), true);
});

test('putSchema names the required fields that have a default', async () => {
  const { books } = stubbed();
  const properties = { views: { default: 0 }, note: { default: '' }, title: {} };
  const { hint } = await books.putSchema({ properties: { stats: { properties, required: ['views', 'title'] } } });
  same(hint?.split('.')[0], 'The schema requires fields that have a default: views');
  same((await books.putSchema({ properties, required: ['title'] })).hint, undefined);
});

test("putSchema names a Zod validator's patterns whose flags are lost", async () => {
  const checks = [/^[a-z]+$/i, /\p{L}/u].map(pattern => ({ _zod: { def: { pattern } } }));
  const output = (/** @type {any} */ { libraryOptions }) => {
    libraryOptions.override({ zodSchema: { _zod: { def: { checks } } } });
    return {};
  };
  const { hint } = await stubbed().books.putSchema({ '~standard': { vendor: 'zod', jsonSchema: { output } } });
  same(hint?.split('.')[0], 'JSON Schema has no flags, so nodes may refuse values that match /^[a-z]+$/i');
});
