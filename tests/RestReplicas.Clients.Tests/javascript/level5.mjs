// The calls that need cluster level 5, on real nodes.
import { same } from './checks.mjs';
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
    same((await rooms.restore(at, {}, { until })).restored, 1);
    same((await toArray(rooms.list())).map(({ value }) => value.price), [90, 75]);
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
