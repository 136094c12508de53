// The types of Temporal in filters and updates.
import { refused, same } from '../support/checks.mjs';
import { client } from '../support/environment.mjs';
import { stubbed } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';

// The tests are checked without Temporal's declarations, as a program for older browsers is.
const { Temporal } = /** @type {any} */ (globalThis);
const { gt, max } = client;

test('A duration is no bound, and the error says what to store', async () => {
  const { store, sent } = stubbed();
  const tasks = store.collection('tasks');
  const twoHours = Temporal.Duration.from('PT2H');
  const calls = [
    async () => tasks.where({ took: gt(twoHours) }).count(),
    async () => tasks.page({ 'took[lte]': twoHours }),
    async () => tasks.modify('a', { took: max(twoHours) }),
  ];
  for (const call of calls) {
    const error = await refused(call());
    same([error.name, error.message.includes("duration.total('seconds')")], ['TypeError', true], error.message);
  }

  same(sent, []);
});

test('Times are sent as the strings that the types name', async () => {
  const { store, sent } = stubbed();
  const zoned = Temporal.ZonedDateTime.from('2027-03-01T09:00[Asia/Tokyo]');
  const day = zoned.toPlainDate();
  const times = [zoned, zoned.toInstant(), zoned.toPlainDateTime(), day, day.toPlainYearMonth(), zoned.toPlainTime()];

  await store.collection('tasks').put('a', { times });

  const instants = ['2027-03-01T09:00:00+09:00[Asia/Tokyo]', '2027-03-01T00:00:00Z'];
  const local = ['2027-03-01T09:00:00', '2027-03-01', '2027-03', '09:00:00'];
  same(JSON.parse(String(sent[0].body)).times, [...instants, ...local]);
});
