// The addresses and options of a store's constructor.
import { refused, same } from '../support/checks.mjs';
import { client } from '../support/environment.mjs';
import { STORED, stubbed } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';

/** @type {Record<string, Record<string, any>>} */
const ACCEPTED = {
  'A store accepts an undefined timeout': { timeout: undefined },
  'A store accepts a timeout as a string of digits': { timeout: '300000' },
  'A store sends an API key without the line break at its end': { apiKey: 'rr_key\r\n' },
  'A store ignores an option that resembles none of its own': { port: 80 },
};

for (const [name, options] of Object.entries(ACCEPTED)) {
  test(name, async () => {
    const { books, sent } = stubbed(undefined, options);
    same((await books.get('a'))?.value, STORED);
    same(sent[0].headers['x-api-key'], options.apiKey?.trim());
  });
}

const REFUSED = {
  'A store refuses an API key with an invisible character, and does not show the key': { apiKey: 'secret\u200b' },
  'A store refuses a misspelled apiKey, and does not show the key': { apikey: 'secret' },
  'A store refuses a fetch that is not a function': { fetch: {} },
  'A store refuses NaN as nodeTimeout': { nodeTimeout: NaN },
};

for (const [name, options] of Object.entries(REFUSED)) {
  test(name, async () => {
    const error = await refused(Promise.resolve().then(() => stubbed(undefined, options)));
    same([error.name, error.message.includes('secret')], ['TypeError', false], error.message);
  });
}

for (const addresses of ['', ' , ', 'n1:8081', 'http://n1,ftp://n2']) {
  test(`A store refuses the addresses '${addresses}', and shows a valid one`, async () => {
    const error = await refused(Promise.resolve().then(() => new client.ReplicaStore(addresses)));
    same(error.message.includes('http://n1:8081'), true, error.message);
  });
}

test('A store refuses an address with a password, and does not show the password', async () => {
  for (const address of ['http://bob:secret@n1:8081', 'mongodb://bob:secret@n1/x', 'http://bob:secret,#@n1']) {
    const error = await refused(Promise.resolve().then(() => new client.ReplicaStore(address)));
    same([error.name, error.message.includes('secret')], ['TypeError', false], error.message);
  }
});

test('A store shows its API key neither in JSON nor in a copy, and sends a new one', async () => {
  const { store, books, sent } = stubbed(undefined, { apiKey: 'rr_first' });
  same(JSON.stringify([store, { ...store }, books]).includes('rr_first'), false);
  store.apiKey = 'rr_second';
  await books.get('a');
  same([store.apiKey, sent[0].headers['x-api-key']], ['rr_second', 'rr_second']);
});
