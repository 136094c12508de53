// The calls that need cluster level 5, on real nodes.
import { refused, same } from './checks.mjs';
import { runAll, toArray } from './stubs.mjs';

/** @import { ReplicaStore } from 'restreplicas' */
/** @import { Client } from './stubs.mjs' */

/** @type {Record<string, (store: ReplicaStore, name: string) => Promise<void>>} */
const RULES = {
  async "Writes name the store's actor, or their own"(store, name) {
    const notes = store.collection(`${name}-actors`);
    await notes.put('a', {});
    await notes.patch('a', { n: 1 }, { actor: 'Jörg/ 100%' });
    same((await notes.get('a'))?.updatedBy, '/Jörg/ 100%');
    await store.batch().put(notes, 'b', {}).execute();
    same((await toArray(notes.list())).map(({ updatedBy }) => updatedBy), ['/Jörg/ 100%', '/ann']);
  },

  async 'A change by filter is previewed and undone by its positions'(store, name) {
    const rooms = store.collection(`${name}-undo`);
    await store.batch().put(rooms, 'a', { price: 90 }).put(rooms, 'b', { price: 70 }).execute();
    const { at = '', until } = await rooms.patchWhere({ 'price[gt]': 0 }, { price: 0 });
    await rooms.patch('b', { price: 75 });
    const { items } = await rooms.restore(at, {}, { until, preview: true });
    same([items.map(({ id, value }) => [id, value.price]), (await rooms.get('a'))?.value.price], [[['a', 90]], 0]);
    same((await rooms.restore(at, {}, { until, all: true })).restored, 1);
    same((await toArray(rooms.list())).map(({ value }) => value.price), [90, 75]);
  },

  async 'Concurrent increments get a running number each'(store, name) {
    const counters = store.collection(`${name}-counters`);
    await counters.put('a', { sums: {} });
    const numbers = Array.from({ length: 20 }, (_, i) => i + 1);
    const results = await Promise.all(numbers.map(() => counters.increment('a', { n: 1, 'sums.price': 0.1 })));
    same(results.map(({ value }) => value.n).sort((one, other) => one - other), numbers);
    await store.batch().increment(counters, 'a', { n: -20 }).execute();
    same((await counters.get('a'))?.value, { sums: { price: 2 }, n: 0 });
  },

  async 'Indexes have several paths, searches several words, and sums a time zone'(store, name) {
    const stays = store.collection(`${name}-stays`);
    await stays.putIndex('newest', ['guest', 'at']);
    same((await stays.getIndexes())[0].paths, ['guest', 'at']);
    await stays.put('a', { guest: 'Ida Falk', at: new Date('2026-12-31T23:30:00Z') });
    await stays.put('b', { guest: 'Ida Roth', at: new Date('2026-12-31T12:00:00Z') });
    same((await stays.page({ 'guest[like]': ['falk', 'ida'] })).items.map(({ id }) => id), ['a']);
    const { items } = await stays.summarize({}, { group: 'at[year]', zone: 'Europe/Berlin' });
    same(items.map(({ by, count }) => [by.at, count]), [['2026', 1], ['2027', 1]]);
  },

  async 'A unique index names duplicates and holders, and a restore its conflicts'(store, name) {
    const guests = store.collection(`${name}-unique`);
    const index = { path: 'email', unique: true, ignoreCase: true, where: { 'status[ne]': 'left & gone' } };
    await store.batch().put(guests, 'ann', { email: 'a@b' }).put(guests, 'eve', { email: 'A@b' }).execute();
    same((await refused(guests.putIndex('email', index))).ids.sort(), ['ann', 'eve']);
    await guests.patch('eve', { status: 'left & gone' });
    await guests.putIndex('email', index);
    const taken = await refused(guests.add({ email: 'A@B' }));
    same([taken.problem, taken.outcome, taken.index, taken.holder], ['not-unique', 'notApplied', 'email', 'ann']);

    const { at = '', until } = await guests.deleteWhere({ email: 'a@b' });
    await guests.put('bob', { email: 'a@b' });
    const conflicting = [{ id: 'ann', index: 'email', holder: 'bob' }];
    same((await guests.restore(at, {}, { until, preview: true })).conflicting, conflicting);
    same(await guests.restore(at, {}, { until }), { restored: 0, changed: 0, conflicts: 1, conflicting });
  },

  async 'A schema is stored, read and deleted, and its refusals name their places'(store, name) {
    const rooms = store.collection(`${name}-schema`);
    const schema = { properties: { beds: { type: 'integer' } }, requierd: ['beds'] };
    same(await rooms.getSchema(), null);
    const { version, hint } = await rooms.putSchema(schema, { ifVersion: null });
    same([await rooms.getSchema(), hint?.includes('requierd')], [{ value: schema, version }, true]);
    const { problem, errors } = await refused(rooms.put('a', { beds: 'two' }));
    same([problem, errors.length, errors[0].pointer], ['schema-violation', 1, '#/beds']);
    same([await rooms.deleteSchema(), await rooms.deleteSchema()], [true, false]);
  },
};

/**
 * @param {Client} client
 * @param {string} nodes
 * @param {string} name for collections
 */
export function all(client, nodes, name) {
  return runAll(RULES, new client.ReplicaStore(nodes, { timeout: 300_000, actor: 'ann' }), name);
}
