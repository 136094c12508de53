// The same tasks on RestReplicas and on MongoDB, through each store's Node.js client and its command-line tools.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { COLUMNS, SCHEMA } from './task-data.mjs';

/** @import { Db } from 'mongodb' */
/** @typedef {typeof import('restreplicas/node')} Client */
/** @typedef {[id: string, document: object]} Entry */
/** @typedef {'csv' | 'ndjson'} Format */

/**
 * @typedef {object} Depot
 * @property {() => Promise<unknown>} createCounters
 * @property {(collection: string) => Promise<unknown>} createSchema
 * @property {(collection: string, entries: Entry[]) => Promise<unknown>} load
 * @property {(collection: string) => Promise<number>} count
 * @property {() => AsyncIterable<unknown>} list
 * @property {(carrier: string) => AsyncIterable<any>} listHeaviestFirst
 * @property {(item: any) => number} gramsOf Takes an item of a list.
 * @property {(ids: string[]) => Promise<unknown[]>} getMany
 * @property {(manifest: object) => Promise<unknown>} putManifest
 * @property {(revision: number) => Promise<unknown>} patchManifest
 * @property {(name: string) => Promise<unknown>} upsert
 * @property {(id: string) => Promise<unknown>} increment
 * @property {(format: Format, file: string) => Promise<unknown>} export
 * @property {(format: Format, file: string, collection: string) => Promise<unknown>} import
 * @property {(file: string) => Promise<unknown>} backup
 */

export const SHIPMENTS = 'shipments';

const run = promisify(execFile);

/**
 * @param {Client} client
 * @param {string[]} nodes
 * @param {string[]} tool the program, and its first arguments
 * @returns {Depot}
 */
export function ourDepot({ ReplicaStore, inc }, nodes, [program, ...first]) {
  const store = new ReplicaStore(nodes);
  const shipments = store.collection(SHIPMENTS);
  const manifests = store.collection('manifests');
  const visits = store.collection('visits');
  const runTool = (/** @type {string[]} */ ...words) => run(program, [...first, ...words]);
  return {
    createCounters: () => visits.putIndex('name', { paths: ['name'], unique: true }),
    createSchema: collection => store.collection(collection).putSchema(SCHEMA),
    load(name, entries) {
      const collection = store.collection(name);
      return entries.reduce((batch, [id, document]) => batch.add(collection, id, document), store.batch()).execute();
    },
    count: collection => store.collection(collection).where({}).count(),
    list: () => shipments.list(),
    listHeaviestFirst: carrier => shipments.where({ carrier }).list({ sort: '-grams' }),
    gramsOf: item => item.value.grams,
    getMany: ids => shipments.getMany(ids),
    putManifest: manifest => manifests.put('today', manifest),
    patchManifest: revision => manifests.patch('today', { revision }),
    upsert: name => visits.where({ name }).modifyFirst({ n: inc(1) }, { upsert: true }),
    increment: id => shipments.increment(id, { scans: 1 }),
    export: (format, file) =>
      runTool('export', '--from', nodes[0], '--collection', SHIPMENTS, '--format', format, '--output', file),
    import: (_, file, collection) => runTool('import', file, '--to', nodes[0], '--collection', collection),
    backup: file => runTool('backup', '--from', nodes[0], '--output', file),
  };
}

/**
 * @param {Db} database
 * @param {string} url of the replica set
 * @returns {Depot}
 */
export function mongoDepot(database, url) {
  /** @type {(name: string) => import('mongodb').Collection<any>} */
  const collectionOf = name => database.collection(name);
  const shipments = collectionOf(SHIPMENTS);
  const manifests = collectionOf('manifests');
  const visits = collectionOf('visits');
  const returnDocument = 'after';

  /** @type {(tool: string, ...words: string[]) => Promise<unknown>} */
  const runTool = (tool, ...words) => run(tool, ['--quiet', '--uri', url, '--db', database.databaseName, ...words]);
  return {
    createCounters: () => visits.createIndex({ name: 1 }, { unique: true }),
    createSchema: collection => database.createCollection(collection, { validator: { $jsonSchema: SCHEMA } }),
    load: (name, entries) => collectionOf(name).insertMany(entries.map(([_id, document]) => ({ _id, ...document }))),
    count: collection => collectionOf(collection).countDocuments(),
    list: () => shipments.find(),
    listHeaviestFirst: carrier => shipments.find({ carrier }).sort({ grams: -1 }),
    gramsOf: item => item.grams,
    getMany: ids => shipments.find({ _id: { $in: ids } }).toArray(),
    putManifest: manifest => manifests.replaceOne({ _id: 'today' }, manifest, { upsert: true }),
    patchManifest: revision => manifests.updateOne({ _id: 'today' }, { $set: { revision } }),
    upsert: name => visits.findOneAndUpdate({ name }, { $inc: { n: 1 } }, { upsert: true, returnDocument }),
    increment: _id => shipments.findOneAndUpdate({ _id }, { $inc: { scans: 1 } }, { returnDocument }),
    export(format, file) {
      const table = format === 'csv' ? ['--type', 'csv', '--fields', COLUMNS.join()] : [];
      return runTool('mongoexport', '--collection', SHIPMENTS, '--out', file, ...table);
    },
    import(format, file, collection) {
      const table = format === 'csv' ? ['--type', 'csv', '--headerline'] : [];
      const concern = '{"w":"majority","j":true}';
      return runTool('mongoimport', '--collection', collection, '--file', file, '--writeConcern', concern, ...table);
    },
    backup: file => runTool('mongodump', `--archive=${file}`),
  };
}
