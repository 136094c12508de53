/** How a store reaches its cluster. Times are in milliseconds. */
export interface ReplicaStoreOptions {
  /** The key that is sent as X-Api-Key. */
  apiKey?: string;
  /** How long a call may take, including retries. Default 30,000. */
  timeout?: number;
  /** How long a node may be silent before another one is asked. Default 1,000. After a timeout, the next attempt has twice the time. */
  nodeTimeout?: number;
  /** Used in place of the global fetch, with client certificates for example. */
  fetch?: typeof globalThis.fetch;
}

export interface CallOptions {
  /** Cancels the call. It throws an AbortError, whose outcome says whether a write was applied. */
  signal?: AbortSignal;
  /** How long this call may take, including retries. */
  timeout?: number;
}

/** How fresh the data must be. By default it includes everything that this store has written or read, on any node. */
export interface ReadOptions extends CallOptions {
  /** 'local': the data of the node that answers; 'linearizable': includes every write that was acknowledged before the read began. */
  consistency?: 'local' | 'linearizable';
  /** Includes every write that was acknowledged at least this many milliseconds before the read began. */
  maxStaleness?: number;
  /** Includes the write that made this version, and all earlier ones. Use it to read another program's writes. */
  minPosition?: string;
  /** Reads the past: the documents as they were at the last stored moment before this time. */
  '.at'?: string | Date;
}

export interface WriteOptions extends CallOptions {
  /** The version that the document must have; null if there must be no document. Otherwise the write fails with the status 412. */
  ifVersion?: string | null;
  /** With the same key, the same call is applied only once within 24 hours, even after a restart of this program. */
  idempotencyKey?: string;
  /** 'all': every voter has it on disk before the call returns. */
  acks?: 'majority' | 'all';
}

export interface PutOptions extends WriteOptions {
  /** The document expires after this duration ('90s', '15m', '12h', '30d') or at this time. A later put without it removes the expiry. */
  expires?: string | Date;
}

export interface Document<T> {
  id: string;
  value: T;
  /** Changes with each write. Pass it as ifVersion to write only if the document has not changed since. */
  version: string;
  /** Set for documents of a list. */
  updatedAt?: string;
  /** Set by versions(): when this version was replaced or deleted; null for the current one. */
  until?: string | null;
  expiresAt?: string;
}

export interface Change<T> {
  collection: string;
  id: string;
  kind: 'created' | 'replaced' | 'deleted';
  /** The new content; undefined if the document was deleted. */
  value?: T;
  version: string;
  updatedAt: string;
  expiresAt?: string;
  /** Pass it as since to continue after this change. After a stop in the middle of a batch, the whole batch is returned again. */
  position: string;
}

/** An object is merged into the document (RFC 7396); an array is a JSON Patch (RFC 6902). */
export type Patch = object | string;

/** Filters and a sort, as an object or as they stand in the URL: { 'pages[gte]': 100, sort: '-pages' }, 'pages[gte]=100&sort=-pages'. */
export type Query = string | Record<string, string | number | boolean | null | Date | undefined>;

/** The cluster refused a request, or did not answer in time. */
export class ReplicaStoreError extends Error {
  /** 'notApplied': the write was not applied, and will not be; 'unknown': it may have been, or may still be. */
  readonly outcome: 'notApplied' | 'unknown';
  /** The status of the answer, such as 412; undefined if there was none in time. */
  readonly statusCode?: number;
  /** The problem's type, as listed in the API guide: 'precondition-failed'. */
  readonly problem?: string;
  /** With 412, the version that was found; undefined if there is no document. */
  readonly currentVersion?: string;
  /** The index of the refused operation in a batch or a JSON Patch. */
  readonly operation?: number;
  /** The write's key. To find out whether the write was applied, repeat the call with this idempotencyKey: it is applied only once. */
  readonly idempotencyKey?: string;
  /** The write's position in the log, if it is known. */
  readonly position?: string;
}

/** A cluster of RestReplicas. One store serves a whole program. */
export class ReplicaStore {
  /** @param nodes the addresses of one or more nodes, separated by commas; the client asks them for the others */
  constructor(nodes: string | string[], options?: ReplicaStoreOptions);
  apiKey?: string;
  /** Returns a collection. It exists once it holds a document. */
  collection<T = any>(name: string): ReplicaCollection<T>;
  /** Returns an empty batch: changes of up to 1,000 documents that are applied together or not at all. */
  batch(): ReplicaBatch;
  /** Like ReplicaCollection.changes, for all collections. */
  changes(options?: { since?: string; signal?: AbortSignal }): AsyncGenerator<Change<any>, void>;
  /** Returns the cluster's current position. To copy documents and then follow their changes, get it before you read the first document. */
  getPosition(options?: CallOptions): Promise<string>;
  /**
   * Like the global fetch, for every other route: '/v1/books?author=Snorri'. Any node may answer, and writes have an Idempotency-Key. Returns
   * refusals as responses, and throws a ReplicaStoreError if no node answers in time.
   */
  fetch(path: string, options?: ReadOptions & {
    method?: string;
    headers?: Record<string, string>;
    body?: string;
    /** The time that a node needs for this request, in addition to nodeTimeout. */
    wait?: number;
  }): Promise<Response>;
}

/**
 * The documents of a collection. A document may also be passed as JSON text, which is stored unchanged: JavaScript rounds numbers of more than 15
 * digits.
 */
export interface ReplicaCollection<T> {
  readonly name: string;
  /** Returns the document, or null if there is none. */
  get(id: string, options?: ReadOptions): Promise<Document<T> | null>;
  /** Stores the document, or replaces the existing one. */
  put(id: string, document: T | string, options?: PutOptions): Promise<Document<T>>;
  /** Stores a new document under a generated id. That id is also the `idempotencyKey`; if you pass a key, it becomes the id. */
  add(document: T, options?: PutOptions): Promise<Document<T>>;
  /** Stores a new document. Fails with the status 412 if the id is taken. */
  add(id: string, document: T | string, options?: PutOptions): Promise<Document<T>>;
  /**
   * Reads the document, changes it and writes what is different. Starts again if somebody else has written it meanwhile, so no change is lost, and
   * each is made once.
   * @param change returns the new content, or changes its argument. May be called several times.
   */
  update(id: string, change: (value: T) => T | void | Promise<T | void>, options?: CallOptions): Promise<Document<T>>;
  /** Changes parts of the document. Returns its new version. */
  patch(id: string, patch: Patch, options?: PutOptions): Promise<string>;
  /** Deletes the document. Returns whether there was one. */
  delete(id: string, options?: WriteOptions): Promise<boolean>;
  /** Returns the documents that match the query. Each document that does not change meanwhile is returned exactly once, also when nodes fail. */
  list(query?: Query, options?: ReadOptions): AsyncGenerator<Document<T>, void>;
  /** Returns the stored versions of a document, the newest first, also if it was deleted. */
  versions(id: string, options?: CallOptions): AsyncGenerator<Omit<Document<T>, 'id'>, void>;
  /**
   * Restores documents that existed at a time and were deleted since. Without until, existing ones stay: 'changed' counts those that differ.
   * @param query filters that select documents by their content at that time; by default all
   * @param options until: a time after the mistake, to undo changes too: documents that were last written before it get their earlier content back
   */
  restore(at: string | Date, query?: Query, options?: CallOptions & { until?: string | Date; idempotencyKey?: string }): Promise<{ restored: number; changed: number }>;
  /**
   * Returns every change once and in order, and waits for the next one. If a node fails, it continues on another.
   * @param options since: the position of the last change that was processed; by default, changes from now on. If the cluster does not have them any
   * more, it fails with the status 410: then call getPosition(), read all documents again, and continue from that position.
   */
  changes(options?: { since?: string; signal?: AbortSignal }): AsyncGenerator<Change<T>, void>;
  /** Creates an index, which speeds up filters on its path and a sort by it. */
  putIndex(name: string, path: string, options?: CallOptions): Promise<void>;
}

export interface ReplicaBatch {
  put<T>(collection: ReplicaCollection<T>, id: string, document: T | string, options?: { ifVersion?: string; expires?: string | Date }): this;
  /** If the id is taken, the whole batch fails with the status 412. */
  add<T>(collection: ReplicaCollection<T>, id: string, document: T | string, options?: { expires?: string | Date }): this;
  patch<T>(collection: ReplicaCollection<T>, id: string, patch: Patch, options?: { ifVersion?: string; expires?: string | Date }): this;
  /** If there is no document, the whole batch fails with the status 404. */
  delete<T>(collection: ReplicaCollection<T>, id: string, options?: { ifVersion?: string }): this;
  /** Changes nothing, but the batch is applied only if the document has this version; null if there must be no document. */
  check<T>(collection: ReplicaCollection<T>, id: string, version: string | null): this;
  /** Sends the batch. Returns its position, which is the version of every document that it stored. */
  execute(options?: CallOptions & { idempotencyKey?: string }): Promise<string>;
}
