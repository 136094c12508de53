// Bulk changes that run while a C# test kills the leader. They expect no failure.

/** @typedef {typeof import('restreplicas')} Client */

/** @type {import('restreplicas').Patch} */
const INCREMENT = [{ op: 'increment', path: '/n', value: 1 }];

/**
 * Changes the selected documents, and returns their number.
 * @param {Client} client
 * @param {string} nodes
 * @param {string} collection
 * @param {'Increment' | 'Deletion' | 'Restore'} kind
 * @param {string} idempotencyKey
 * @param {string} request the name of the deletion that a restore undoes
 */
export async function change(client, nodes, collection, kind, idempotencyKey, request) {
  const documents = new client.ReplicaStore(nodes, { timeout: 300_000 }).collection(collection);
  const query = { selected: true };
  switch (kind) {
    case 'Increment':
      return (await documents.patchWhere(query, INCREMENT, { idempotencyKey })).patched;
    case 'Deletion':
      return (await documents.deleteWhere(query, { idempotencyKey })).deleted;
    default:
      return (await documents.restore({ request }, query, { idempotencyKey })).restored;
  }
}
