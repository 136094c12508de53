// Indexes and schemas on real nodes.
import { refused, same } from '../support/checks.mjs';
import { connect, newCollection } from '../support/cluster.mjs';
import { test } from '../support/test.mjs';

const UNIQUE_EMAIL = { path: 'email', unique: true, ignoreCase: true, where: { 'status[ne]': 'left & gone' } };

test('An index is created, listed and deleted', async () => {
  const bookings = newCollection();
  await bookings.putIndex('room', ['room']);
  same((await bookings.getIndexes()).map(index => [index.name, index.paths]), [['room', ['room']]]);
  same([await bookings.deleteIndex('room'), await bookings.deleteIndex('room')], [true, false]);
});

test('An index can have several paths', async () => {
  const stays = newCollection();
  await stays.putIndex('newest', ['guest', 'at']);
  same((await stays.getIndexes())[0].paths, ['guest', 'at']);
});

test('putIndex is refused for a path that contains a comma', async () => {
  same((await refused(newCollection().putIndex('both', 'room,n'))).message.includes('paths'), true);
});

test('A unique index is refused with the ids of duplicates, until its filter excludes one of them', async () => {
  const store = connect();
  const guests = newCollection(store);
  await store.batch().put(guests, 'ann', { email: 'a@b' }).put(guests, 'eve', { email: 'A@b' }).execute();
  same((await refused(guests.putIndex('email', UNIQUE_EMAIL))).ids.sort(), ['ann', 'eve']);
  await guests.patch('eve', { status: 'left & gone' });
  await guests.putIndex('email', UNIQUE_EMAIL);
});

test('The error for a duplicate value names the unique index and the document that has the value', async () => {
  const guests = newCollection();
  await guests.put('ann', { email: 'a@b' });
  await guests.putIndex('email', UNIQUE_EMAIL);
  const error = await refused(guests.add({ email: 'A@B' }));
  same([error.problem, error.outcome, error.index, error.holder], ['not-unique', 'notApplied', 'email', 'ann']);
});

test('restore and its preview name the documents that a unique index keeps out', async () => {
  const guests = newCollection();
  await guests.put('ann', { email: 'a@b' });
  await guests.putIndex('email', UNIQUE_EMAIL);
  const { at = '', until } = await guests.deleteWhere({ email: 'a@b' });
  await guests.put('bob', { email: 'a@b' });
  const conflicting = [{ id: 'ann', index: 'email', holder: 'bob' }];
  same((await guests.restore(at, {}, { until, preview: true })).conflicting, conflicting);
  const { result } = await refused(guests.restore(at, {}, { until }));
  same(result, { restored: 0, skipped: 0, incomplete: true, conflicts: 1, conflicting });
});

test('A schema is stored, read and deleted, and the error for a violation points to the field', async () => {
  const rooms = newCollection();
  const schema = { properties: { beds: { type: 'integer' } } };
  same(await rooms.getSchema(), null);
  const { version } = await rooms.putSchema(schema, { ifVersion: null });
  same(await rooms.getSchema(), { value: schema, version });
  const { problem, errors } = await refused(rooms.put('a', { beds: 'two' }));
  same([problem, errors.length, errors[0].pointer], ['schema-violation', 1, '#/beds']);
  same([await rooms.deleteSchema(), await rooms.deleteSchema()], [true, false]);
});
