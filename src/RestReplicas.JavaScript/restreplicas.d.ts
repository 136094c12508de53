// Every call checks its arguments. If one cannot be sent as it was meant, the call throws a TypeError, and sends nothing.

/** How a store reaches its cluster. Times are in milliseconds. */
export interface ReplicaStoreOptions {
  /** The key that is sent as X-Api-Key. */
  apiKey?: string;
  /** How long a call may take, including retries. Default 30,000. */
  timeout?: number;
  /** How long a node may be silent before another one is asked. Default 1,000. After a timeout, the next attempt has twice the time. */
  nodeTimeout?: number;
  /** Used in place of the global fetch. Its network errors are retried; errors of other kinds reach the caller unchanged. */
  fetch?: typeof globalThis.fetch;
  /** The user for whom this store writes, unless a call names another one. */
  actor?: string;
  /** How fresh reads are, unless a call names its own freshness. Default 'linearizable'. Feeds and watch do not use it. */
  consistency?: ReadOptions['consistency'];
  /**
   * Gets the hints of nodes, such as "no document has a field 'auther'". Hints are for people, and may change. The callback's errors are
   * only logged.
   */
  onHint?: (hint: string) => void;
}

export interface CallOptions {
  /** Cancels the call. It throws an AbortError, whose outcome says whether a write was applied. */
  signal?: AbortSignal;
  /** How long this call may take, including retries. */
  timeout?: number;
}

/** How fresh the data must be. By default it includes everything that this store has written or read, on any node. */
export interface ReadOptions extends CallOptions {
  /**
   * 'session': includes what this store has written or read; 'local': the data of the node that responds; 'linearizable': includes every
   * write that was acknowledged before the read began.
   */
  consistency?: 'session' | 'local' | 'linearizable';
  /** Includes every write that was acknowledged at least this many milliseconds before the read began. */
  maxStaleness?: number;
  /** Includes the write that made this version, and all earlier ones. Use it to read another program's writes. */
  minPosition?: string;
  /** Reads the history: the documents as they were in the last stored state before this time. */
  '.at'?: string | PointInTime;
}

export interface FeedOptions {
  /** The position of the last change that was processed. */
  since?: string;
  /** Selects the changes of the document with this id. */
  id?: Id;
  /** Selects the changes of documents whose ids begin with this string. */
  idPrefix?: string;
  /** Adds previous, or else previousUnknown, to replacements and deletions. */
  includePrevious?: boolean;
  signal?: AbortSignal;
}

/** The options of every call that writes. */
export interface ChangeOptions extends CallOptions {
  /** The user for whom the program writes. The actor is stored in updatedBy, after the key's name and a slash. */
  actor?: string;
  /** With the same key, the same call is applied only once while the cluster remembers the key, even after a restart. */
  idempotencyKey?: string;
  /** 'all': every voter has the write on disk before the call returns. */
  acks?: 'majority' | 'all';
}

export interface WriteOptions extends ChangeOptions {
  /**
   * The version that the document must have; null if there must be no document. Otherwise the write fails with the status 412.
   * undefined is no condition.
   */
  ifVersion?: string | null;
}

/** Pairs of an id and a document, such as a Map. */
export type DocumentEntries<T> = Iterable<readonly [Id, T]> | AsyncIterable<readonly [Id, T]>;

/** The timeout applies to each batch. */
export type PutManyOptions = Omit<WriteOptions, 'idempotencyKey'>;

export interface PutOptions extends WriteOptions {
  /**
   * The document expires after this duration ('90s', '15m', '12h', '30d') or at this time. A later put without this option removes the
   * expiry.
   */
  expires?: string | PointInTime;
}

export interface ModifyOptions extends ChangeOptions, Expiry, Upsert {
  /** The version that the document must have. Otherwise the call fails with the status 412. */
  ifVersion?: string;
}

export interface ModifyFirstOptions<T> extends ChangeOptions, Expiry, Upsert {
  /** Decides which match is the first. By default, the ids decide. */
  sort?: SortKey<T> | readonly SortKey<T>[];
}

export interface ListOptions extends ReadOptions {
  /** How many documents are fetched at a time: at most 1,000. With it, no page is fetched before it is needed. */
  pageSize?: number;
}

export interface PageOptions extends ReadOptions {
  /** For a numbered page, in place of cursor: the number of matches to skip. The page is full and its count exact, or the call fails. */
  offset?: number;
  /** `next` of the page before, which had the same filters and sort; null or undefined for the first page. */
  cursor?: string | null;
  /** Whether the page has `count`. */
  count?: boolean;
}

/** The options group, sum, min, max and avg take paths, in an array or separated by commas. */
export interface SummaryOptions extends ReadOptions {
  /** Documents with the same values are one group. 'date[month]' groups times by their month; so do [year], [week], [day] and [hour]. */
  group?: string | readonly string[];
  sum?: string | readonly string[];
  min?: string | readonly string[];
  max?: string | readonly string[];
  avg?: string | readonly string[];
  /** The order of the groups: '-count', '-sum.total', 'by.status'. */
  sort?: string | readonly string[];
  /** The number of groups, at most 1,000. */
  limit?: number;
  /** The time zone whose days, months and years group times: 'Europe/Berlin'. */
  zone?: string;
}

export interface SelectionOptions extends ChangeOptions {
  /**
   * Confirms a filter that selects all documents because none has its field. Without filters, patchWhere and deleteWhere need this option.
   */
  all?: boolean;
}

export interface BulkPatchOptions extends SelectionOptions {
  /** Returns the result even if documents were left out. Otherwise the call finishes, and then fails with the problem 'incomplete'. */
  allowIncomplete?: boolean;
}

export interface RestoreOptions extends BulkPatchOptions {
  /** A time after the mistake, to undo changes too: documents that were last written before this time get their earlier content back. */
  until?: string | PointInTime;
}

export interface LeaseOptions {
  /** How long the lease outlives a holder that has died, in milliseconds: 1,000 up to a day. Default 15,000. */
  ttl?: number;
  /** How long to wait for the lease. By default without end. If another instance still holds it, the call fails with the status 412. */
  timeout?: number;
  /** Ends the waiting, and releases a lease that was just being acquired. It has no effect on a lease that is held. */
  signal?: AbortSignal;
  /** The collection for the lease's two documents. Default 'leases'. */
  collection?: string;
  /** The name of this instance, which people can read in these documents. */
  holder?: string;
}

export interface LeadOptions extends Omit<LeaseOptions, 'timeout' | 'signal'> {
  /** Ends the waiting with an AbortError, and aborts the signal of the work. */
  signal?: AbortSignal;
}

export interface SubscriptionOptions extends Pick<LeaseOptions, 'ttl' | 'holder'> {
  /** The collection for the subscription's position and lease. Default 'subscription-state'. */
  collection?: string;
  /** Stops the subscription, and aborts the handler's signal immediately. */
  signal?: AbortSignal;
  /** For how many milliseconds stop() lets a running handler finish, before it aborts the handler's signal. Default 5,000. */
  stopTimeout?: number;
  /** After how many milliseconds a running handler is reported as an error. The handler is not aborted. Default 60,000. */
  slowHandlerTime?: number;
  /** Whether the handler gets all documents again if the log has lost the position. By default, the subscription stops with an error. */
  allowReplay?: boolean;
  /** Gets each failure, and is awaited for up to 30 s. The subscription then tries again, unless error.skip() was called. Default console.error. */
  onError?: (error: SubscriptionFailure) => void;
}

/** What the handler of a subscription gets beside the change. */
export interface SubscriptionContext {
  /**
   * Takes the writes that must happen exactly once: up to 997. The subscription sends the batch with its position when the handler returns.
   */
  readonly batch: Omit<TypedBatch, 'execute'>;
  /** Aborts when the lease is lost, or a stop does not wait any longer. The change then comes again. */
  readonly signal: AbortSignal;
  /** Whether the document is delivered because the subscription's position was lost, so that the handler may have seen it before. */
  readonly isReplay: boolean;
}

/** The reason why a subscription does not advance. It is the error that onError gets. */
export interface SubscriptionFailure extends Error {
  /** The id of the document whose change has failed; undefined if the failure concerns no change. */
  readonly id?: string;
  /** The error of the handler, or of the store. */
  readonly cause: unknown;
  /** The change that has failed; undefined if the failure concerns no change. */
  readonly change?: FeedChange<any>;
  /** How often the change has failed in this instance. Only failures with canSkip count. */
  readonly attempts: number;
  /** False if the change is not at fault, as in an outage of the cluster, or if its handler is still running. */
  readonly canSkip: boolean;
  /** Continues after the change, without its batch, when onError has returned. It has no effect unless canSkip. */
  skip(): void;
}

/** How far a subscription is behind. */
export interface SubscriptionLag {
  /** The number of changes that wait for the handler, counted up to 1,000. */
  changes: number;
  /** The age of the oldest waiting change in milliseconds; 0 if there is none. */
  age: number;
  /** Whether the subscription still has to deliver the existing documents. Nothing is counted until then. */
  isListing: boolean;
  isCaughtUp: boolean;
}

/** This instance's part in a subscription. No failure ends it, and it keeps the process running until it is stopped. */
export interface ReplicaSubscription {
  /** Whether this instance holds the lease, and so is the one that handles changes. */
  readonly isLeading: boolean;
  /** The failure that keeps this instance from advancing, for a health check; undefined if there is none. */
  readonly error: SubscriptionFailure | undefined;
  /**
   * Waits for a running handler, commits it if it returns within stopTimeout, and releases the lease. An aborted handler is awaited for
   * another 5 s, and keeps the lease until it returns. In the handler, call it without await, or the change comes again.
   */
  stop(): Promise<void>;
  /** Returns how far the subscription is behind, whichever instance leads. */
  getLag(options?: CallOptions): Promise<SubscriptionLag>;
  /** Waits until any instance has handled or skipped all changes up to a position, such as the version of a write. */
  waitFor(position: string, options?: CallOptions): Promise<void>;
}

export type Subscription = ReplicaSubscription;

export interface FetchOptions extends ReadOptions, ChangeOptions {
  method?: string;
  headers?: Record<string, string> | Headers;
  body?: string | Uint8Array | ArrayBuffer | Blob;
  expires?: string | PointInTime;
  /** The time that a node needs for this request, in addition to nodeTimeout. */
  wait?: number;
}

/** A number is the same id as its digits. */
export type Id = string | number | bigint;

export interface Document<T> {
  /** A call that takes an id returns it as it was passed, so also as a number. */
  id: string;
  value: T;
  /** Changes with each write. Pass it as ifVersion to write only if the document has not changed since. */
  version: string;
  /** Set for documents of a list. */
  updatedAt?: string;
  /** Set by versions(): when this version was replaced or deleted; null for the current one. */
  until?: string | null;
  expiresAt?: string;
  /** The author of this version: the key's name, then a slash and the actor. */
  updatedBy?: string;
  /** Set by versions(): who deleted this version. */
  deletedBy?: string;
}

export interface Page<T> {
  items: Document<T>[];
  /** The cursor of the next page; null on the last one. */
  next: string | null;
  /** With the option count: the number of matching documents on all pages. */
  count?: number;
  /** With the option count: always true. If a node cannot count all matches in time, the call fails. */
  countIsExact?: boolean;
  /** Why the page may be empty or in an unexpected order. */
  hint?: string;
}

export interface CountedPage<T> extends Page<T> {
  count: number;
  countIsExact: boolean;
}

export interface Summary {
  /** The groups, in the order of `sort`, or of their values; none if no document matches. */
  items: Group[];
  hint?: string;
}

/** Documents with the same values. All fields but count are by path. min, max and avg lack a path without any number. */
export interface Group {
  by: Record<string, string | number | boolean | null>;
  count: number;
  sum: Record<string, number>;
  min: Record<string, number>;
  max: Record<string, number>;
  avg: Record<string, number>;
  /** The number of documents without a number at the path. */
  skipped: Record<string, number>;
}

/** `restore(result)` or `restore({ request })` undoes one change, and no other write. */
export interface NamedRequest {
  /** Missing if nothing was changed. It is not enumerable, so `{ ...result }` and JSON leave it out. */
  request?: string;
}

/** `restore(at, query, { until })` undoes the change's period. Both are missing if nothing was changed. */
export interface Undo extends NamedRequest {
  at?: string;
  until?: string;
}

export interface PatchResult extends Undo {
  patched: number;
  /** The number of matches that stay unchanged, because the patch does not fit them or would break a constraint. */
  unfit: number;
  /** Up to ten of the unfit documents; a repeated call may name fewer. Missing if none is named. */
  unfitDocuments?: SkippedDocument[];
}

export interface RestoreResult extends NamedRequest {
  restored: number;
  /** True if documents were left out that the call should have restored. Without allowIncomplete, the call then fails. */
  incomplete?: boolean;
  /** The number of documents that were left as they are, although they may differ from their earlier content. */
  skipped: number;
  /** The first 100 skipped documents; a preview lists all. Missing if there are none. */
  skippedDocuments?: SkippedDocument[];
  /** The number of documents that an undo has deleted, because the undone request had created them. Missing if 0. */
  deleted?: number;
  /** The number of documents that were not restored because another one holds their value of a unique index. Missing if 0. */
  conflicts?: number;
  /** The first 100 of the documents that `conflicts` counts. */
  conflicting?: Conflict[];
  /** The number of documents that were restored although they do not fit the schema. Missing if 0. */
  invalid?: number;
}

export interface RestorePreview<T> extends Page<T>, Omit<RestoreResult, 'restored' | 'request'> {
  /** The ids of this page's documents that an undo would delete. Missing if there are none. */
  deletedIds?: string[];
}

export interface SkippedDocument {
  id: string;
  /** A sentence for people. Its wording may change. */
  reason: string;
}

export interface Conflict {
  id: string;
  /** The name of the unique index. */
  index: string;
  /** The id of the document that has the value now. */
  holder: string;
}

/** An index has `path` or `paths`. */
export interface IndexDefinition {
  path?: string;
  /** Up to four paths. The index serves equality on the first paths, with a range or a sort on the following paths. */
  paths?: readonly string[];
  /** No two documents may have the same values. Such a write fails with the problem 'not-unique'. */
  unique?: boolean;
  /** With unique: strings that differ only in case are equal. */
  ignoreCase?: boolean;
  /** With unique: only the documents that match these filters hold a value. */
  where?: Query;
  /** In place of where: a filter as in where(), such as { deletedAt: isNull() }. */
  filter?: Filter<any>;
}

export interface Index {
  name: string;
  /** The first path. */
  path: string;
  paths: string[];
  version: string;
  /** 'building': the node that responded does not use the index yet; 'checking' and 'failed' are states of unique indexes. */
  state: 'building' | 'ready' | 'checking' | 'failed';
  /** The progress, from 0 to 1. */
  progress: number;
  unique?: boolean;
  ignoreCase?: boolean;
  where?: string;
  /** The index's filter in the nodes' language, as jsonFilter() takes it. */
  filter?: object;
  /** With the state 'failed': the ids of stored documents that violate the index. */
  ids?: string[];
}

/** The right of one instance of a program to lead. It is renewed, and keeps the process running, until it is released or lost. */
export interface Lease {
  readonly name: string;
  /** The position at which the lease was acquired. Each later holder has a later position. */
  readonly token: string;
  /**
   * Aborts when the lease is released or lost, and before it can expire. A frozen process learns that too late, so only
   * ReplicaBatch.fence is a guarantee.
   */
  readonly signal: AbortSignal;
  /** Lets the next instance have the lease. Does not fail if the lease is already lost, or the cluster does not respond within the ttl. */
  release(): Promise<void>;
}

export interface Change<T> {
  collection: string;
  id: string;
  kind: 'created' | 'replaced' | 'deleted';
  /** The new content; undefined if the document was deleted. */
  value?: T;
  /** With includePrevious, the content before a replacement or a deletion. */
  previous?: T;
  /** True in place of previous if the history lacks that content, or if it is erased or has expired. */
  previousUnknown?: true;
  version: string;
  updatedAt: string;
  expiresAt?: string;
  updatedBy?: string;
  deletedBy?: string;
  /** Pass it as since to continue after this change. After a stop in the middle of a batch, the whole batch is returned again. */
  position: string;
}

/** A change whose kind tells whether it has a value. */
export type FeedChange<T> = Change<T> & ({ kind: 'created' | 'replaced'; value: T } | { kind: 'deleted' });

/** A change from a query's feed. A document that does not exist matches nothing, and null means that the cluster cannot tell. */
export type QueryChange<T> = FeedChange<T> & { matched: { before: boolean | null; after: boolean | null } };

/** An object is merged into the document (RFC 7396); an array is a JSON Patch (RFC 6902). */
export type Patch = object | string;

export type FilterValue = string | number | bigint | boolean | null | Time;

/**
 * A value that nodes compare as an instant. It is stored as a string:
 * - Date: '2027-03-01T00:00:00.000Z'
 * - Temporal.Instant: '2027-03-01T00:00:00Z'
 * - Temporal.ZonedDateTime: '2027-03-01T09:00:00+09:00[Asia/Tokyo]'
 */
export type PointInTime = Date | TemporalValue<'Instant' | 'ZonedDateTime'>;

/**
 * A value that can bound a range. Those without an offset are stored, and compared, as they are written:
 * - Temporal.PlainDateTime: '2027-03-01T09:00:00'
 * - Temporal.PlainDate: '2027-03-01'
 * - Temporal.PlainYearMonth: '2027-03'
 * - Temporal.PlainMonthDay: '03-01'
 * - Temporal.PlainTime: '09:00:00'
 *
 * A Temporal.Duration is stored as 'PT2H', which has no order. Store a number instead: duration.total('seconds').
 */
export type Time =
  PointInTime | TemporalValue<'PlainDateTime' | 'PlainDate' | 'PlainYearMonth' | 'PlainMonthDay' | 'PlainTime'>;

/** Describes a type of Temporal by its tag, so that these types also compile without Temporal's declarations. */
interface TemporalValue<Name extends string> {
  readonly [Symbol.toStringTag]: `Temporal.${Name}`;
  toJSON(): string;
}

/**
 * Filters and a sort, as an object or as they stand in the URL: { 'pages[gte]': 100, sort: '-pages' }, 'pages[gte]=100&sort=-pages'.
 * An array means any of its values with [in], and all of them with [ne], [like] and [contains].
 *
 * These values throw a TypeError: undefined, a string in double quotes, and a string with a comma for [in] or [nin].
 * Reads leave out an empty array or string for [like].
 */
export type Query = string | URLSearchParams | Record<string, FilterValue | readonly FilterValue[] | undefined>;

/** A Query, also one whose type is an interface. */
export type QueryOf<Q> = Query | (Q & { [Name in keyof Q]: FilterValue | readonly FilterValue[] | undefined });

/** What to add to the fields of a document, by their paths: { views: 1, 'stock.lamps': -2 }. A missing field counts as 0. */
export type Amounts = Record<string, number | bigint>;

/** The cluster refused a request, or did not respond in time. */
export class ReplicaStoreError extends Error {
  /**
   * 'notApplied': the write was not applied, and will not be; 'unknown': it may have been, or may still be; 'applied': it was applied, but has
   * not achieved all that was asked, as with the problem 'incomplete'.
   */
  readonly outcome: 'notApplied' | 'unknown' | 'applied';
  /** The status of the response, such as 412; undefined if there was none in time. */
  readonly statusCode?: number;
  /** The problem's type, as listed in docs/reference/problem-types.md: 'precondition-failed'. isProblem() checks the spelling. */
  readonly problem?: string;
  /** With 412, the version that was found; null if there is no document. */
  readonly currentVersion?: string | null;
  /** The index of the refused operation in a batch or a JSON Patch. */
  readonly operation?: number;
  /** The collection of a batch's refused operation. */
  readonly collection?: string;
  /** The document's id in a batch's refused operation. */
  readonly id?: string;
  /** The write's key. To find out whether the write was applied, repeat the call with this idempotencyKey: it is applied only once. */
  readonly idempotencyKey?: string;
  /** For a bulk change or a restore that may have changed documents, the name for restore({ request }). */
  readonly request?: string;
  /** With 'incomplete': what the patch, the update or the restore would have returned with allowIncomplete. */
  readonly result?: Partial<PatchResult & RestoreResult>;
  /** With putMany: the number of leading documents that are stored. With the outcome 'unknown', up to 1,000 more may be. */
  readonly stored?: number;
  /** The write's position in the log, if it is known. */
  readonly position?: string;
  /** With 'not-unique': the name of the unique index. */
  readonly index?: string;
  /** With 'not-unique': the id of the document that has the value, if the key may read the collection. */
  readonly holder?: string;
  /** With 'not-unique' from putIndex: stored documents that break the index, which then enforces nothing. */
  readonly ids?: string[];
  /** With 'schema-violation': up to ten locations in the document, such as '#/nights/0', and what is wrong there. */
  readonly errors?: { pointer: string; detail: string }[];
  /** The name of the lease that was lost, or not acquired. */
  readonly lease?: string;
}

/** The types of docs/reference/problem-types.md. */
export type ProblemType =
  | 'acks-incomplete' | 'cursor-expired' | 'damaged-state' | 'foreign-host' | 'foreign-page' | 'history-gone'
  | 'idempotency-mismatch' | 'incomplete'
  | 'internal-error' | 'invalid-batch' | 'invalid-document' | 'invalid-patch' | 'invalid-request' | 'invalid-schema'
  | 'key-refused' | 'key-required' | 'method-not-allowed' | 'moving' | 'needs-index' | 'no-leader' | 'no-quorum'
  | 'no-restore-point' | 'not-acceptable' | 'not-found' | 'not-ready' | 'not-unique' | 'outcome-unknown' | 'overloaded'
  | 'patch-conflict' | 'patch-unprocessable' | 'precondition-failed' | 'read-only' | 'refused' | 'schema-violation'
  | 'storage-full' | 'too-large' | 'too-many-values' | 'too-stale' | 'unfinished' | 'unsupported-media-type'
  | 'write-lost';

/** Whether a node has refused a call with one of these problems: `if (!isProblem(error, 'not-unique')) throw error`. */
export function isProblem<P extends ProblemType>(
  error: unknown, ...problems: [P, ...P[]]
): error is ReplicaStoreError & { readonly problem: P };

/** A cluster of RestReplicas. One store serves a whole program. */
export class ReplicaStore {
  /** @param nodes the addresses of one or more nodes, separated by commas; the client asks them for the others */
  constructor(nodes: string | string[], options?: ReplicaStoreOptions);
  apiKey?: string;
  /** Returns a collection. It exists once it holds a document. */
  collection<T = any>(name: string): ReplicaCollection<T>;
  /** Like collection(), with types that check paths, values, patches and indexes against the document's type. */
  typedCollection<T extends object>(name: string): TypedCollection<T>;
  /** Returns an empty batch: changes of up to 1,000 documents that are applied together or not at all. */
  batch(): ReplicaBatch;
  /** Like batch(), with the types for typed collections and for the option undoable. */
  typedBatch(): TypedBatch;
  /** Waits until this program holds the lease with that name, which no other instance then holds. */
  lease(name: string, options?: LeaseOptions): Promise<Lease>;
  /**
   * Waits for the lease with that name, and runs the work. If the lease is lost, it waits for the lease and runs the work again. If the work
   * returns or throws while the lease is held, the lease is released, and this call ends in the same way.
   * @param work gets the lease, for ReplicaBatch.fence, and a signal that aborts when the lease is lost or options.signal aborts
   */
  lead<T>(name: string, work: (lease: Lease, signal: AbortSignal) => T | Promise<T>, options?: LeadOptions): Promise<T>;
  /** Like ReplicaCollection.changes, for all collections. */
  changes(options?: FeedOptions): AsyncGenerator<FeedChange<any>, void>;
  /** Returns the cluster's current position. To copy documents and then follow their changes, get it before you read the first document. */
  getPosition(options?: CallOptions): Promise<string>;
  /**
   * Like the global fetch, for every other route: '/v1/books?author=Snorri'. Any node may respond, and writes have an Idempotency-Key. Returns
   * refusals as responses, and throws a ReplicaStoreError if no node responds in time.
   */
  fetch(path: string, options?: FetchOptions): Promise<Response>;
  /** Like fetch, but returns the JSON of the response, and throws a ReplicaStoreError for a refusal. */
  read(path: string, options?: FetchOptions): Promise<any>;
}

/**
 * The documents of a collection. A document may also be passed as JSON text, which is stored unchanged: JavaScript rounds numbers of more than 15
 * digits.
 */
export interface ReplicaCollection<T> {
  readonly name: string;
  /** '/v1/' and the name, for ReplicaStore.fetch. */
  readonly path: string;
  /** Returns the document, or null if there is none. */
  get(id: Id, options?: ReadOptions): Promise<Document<T> | null>;
  /** Returns the documents with these ids, each once and in the order of the ids. Ids without a document are left out. */
  getMany(ids: Iterable<Id> & object, options?: ReadOptions): Promise<Document<T>[]>;
  /** Stores the document, or replaces the existing one. */
  put(id: Id, document: T | string, options?: PutOptions): Promise<Document<T>>;
  /** Stores any number of documents in batches, and returns how many. An error has the number that are `stored`. */
  putMany(entries: DocumentEntries<T | string>, options?: PutManyOptions): Promise<number>;
  /** Stores a new document under a generated id. That id is also the `idempotencyKey`; if you pass a key, it becomes the id. */
  add(document: T | string, options?: PutOptions): Promise<Document<T>>;
  /** Stores a new document. Fails with the status 412 if the id is taken. */
  add(id: Id, document: T | string, options?: PutOptions): Promise<Document<T>>;
  /**
   * Changes fields atomically, in one request, and returns the new document: { bio: null, 'votes.ann': 2, views: inc(1) }. Without upsert,
   * it fails with the status 404 if there is no document.
   */
  modify(id: Id, update: Update<any>, options?: ModifyOptions): Promise<Document<T>>;
  /**
   * Reads the document, changes it and writes what is different. Starts again if somebody else has written it meanwhile, so no change is lost, and
   * each is made once.
   * @param change returns the new content, or changes its argument and returns nothing. May be called several times. If it changes its
   * argument and returns another object, that object must have the changes.
   */
  update(id: Id, change: (value: T) => T | void | Promise<T | void>, options?: Omit<PutOptions, 'ifVersion' | 'idempotencyKey'>): Promise<Document<T>>;
  /** Applies a merge patch, in which null removes a field and keys are not paths, or a JSON Patch. Returns the new version. */
  patch(id: Id, patch: Patch, options?: PutOptions): Promise<string>;
  /**
   * Adds to numbers of an existing document, in one request, and without waiting for other callers.
   * @returns value is the content that this call has made. It is undefined if the key may not read, or if the call is a repetition and the
   * cluster does not have that version any more.
   */
  increment(id: Id, amounts: Amounts, options?: PutOptions): Promise<{ id: string; version: string; value: T | undefined }>;
  /** Deletes the document. Returns whether there was one. */
  delete(id: Id, options?: WriteOptions): Promise<boolean>;
  /**
   * Returns a query for the documents that match a filter; {} selects all. Operators are functions, and everything
   * else is a value. Throws a TypeError for undefined and null: write isNull().
   */
  readonly where: Where<T>;
  /**
   * Returns all documents that match the query. Each document that does not change meanwhile is returned exactly once, also when nodes fail.
   */
  list<Q extends object>(query?: QueryOf<Q>, options?: ListOptions & Omission<string>): AsyncGenerator<Document<T>, void>;
  /** Returns up to `limit` documents that match the query, the cursor for the next ones, and the number of all. */
  page<Q extends object>(query: QueryOf<Q> | undefined, options: PageOptions & Omission<string> & { count: true }): Promise<CountedPage<T>>;
  /** Returns up to `limit` documents that match the query, and the cursor for the next ones. */
  page<Q extends object>(query?: QueryOf<Q>, options?: PageOptions & Omission<string>): Promise<Page<T>>;
  /** Counts the documents that match the query, and adds up their numbers, by group. */
  summarize<Q extends object>(query?: QueryOf<Q>, options?: SummaryOptions): Promise<Summary>;
  /** Deletes all documents that match the filters, in steps. If the call fails after a step, the error's outcome is 'unknown'. */
  deleteWhere<Q extends object>(query: QueryOf<Q>, options?: SelectionOptions): Promise<{ deleted: number } & Undo>;
  /** Patches all documents that match the filters, in steps. If the patch does not fit some, the others are patched, and the call fails with 'incomplete'. */
  patchWhere<Q extends object>(query: QueryOf<Q>, patch: Patch, options?: BulkPatchOptions): Promise<PatchResult>;
  /** Returns the stored versions of a document, the newest first, also if it was deleted. */
  versions(id: Id, options?: CallOptions & Pick<ListOptions, 'pageSize'>): AsyncGenerator<Omit<Document<T>, 'id'>, void>;
  /** Returns a page of the documents that a restore would bring back, and changes nothing. */
  restore<Q extends object>(at: string | PointInTime | NamedRequest, query: QueryOf<Q> | undefined, options: RestoreOptions & { preview: true; cursor?: string | null }): Promise<RestorePreview<T>>;
  /**
   * Restores documents that existed at a time and were deleted since. Without until, existing ones stay: 'skipped' counts those that differ.
   * @param query filters that select documents by their content at that time; by default all
   */
  restore<Q extends object>(at: string | PointInTime | NamedRequest, query?: QueryOf<Q>, options?: RestoreOptions & { preview?: false }): Promise<RestoreResult>;
  /**
   * Returns every change once and in order, and waits for the next one. If a node fails, it continues on another. return() ends it at any time.
   * @param options since: the position of the last change that was processed; by default, the feed begins when the loop first asks for a change.
   * If the cluster does not have them any more, it fails with the status 410: then call getPosition(), read all documents again, and continue
   * from that position.
   */
  changes(options?: FeedOptions): AsyncGenerator<FeedChange<T>, void>;
  /**
   * Starts a subscription: of all instances that start it, one calls the handler for each change, in order. The handler's writes to the batch
   * happen exactly once, and its other effects at least once. A new subscription begins with all documents, as 'created'.
   * @param handler is called again for the same change if it throws, or if its batch is refused
   */
  subscribe(
    name: string, handler: (change: FeedChange<T>, context: SubscriptionContext) => unknown, options?: SubscriptionOptions
  ): ReplicaSubscription;
  /**
   * Creates an index, which speeds up filters on its paths and a sort by them. For a unique one, it waits until the stored documents are checked.
   */
  putIndex(name: string, definition: string | readonly string[] | IndexDefinition, options?: ChangeOptions): Promise<{ hint?: string }>;
  getIndexes(options?: Omit<ReadOptions, '.at'>): Promise<Index[]>;
  /** Deletes an index. Returns whether there was one. */
  deleteIndex(name: string, options?: ChangeOptions): Promise<boolean>;
  /**
   * Sets the JSON Schema that later writes must fit. The hint names keywords that no draft has. A validator with
   * Standard JSON Schema, as Zod's, is converted.
   */
  putSchema(schema: object | string, options?: WriteOptions): Promise<{ version: string; hint?: string }>;
  /** Returns the schema, or null if there is none. version is undefined if a proxy has removed the ETag. */
  getSchema(options?: Omit<ReadOptions, '.at'>): Promise<{ value: any; version: string | undefined } | null>;
  /** Deletes the schema. Returns whether there was one. */
  deleteSchema(options?: WriteOptions): Promise<boolean>;
}

export interface ReplicaBatch {
  put<T>(collection: ReplicaCollection<T> | string, id: Id, document: T | string, options?: { ifVersion?: string; expires?: string | PointInTime }): this;
  /** If the id is taken, the whole batch fails with the status 412. */
  add<T>(collection: ReplicaCollection<T> | string, id: Id, document: T | string, options?: { expires?: string | PointInTime }): this;
  patch<T>(collection: ReplicaCollection<T> | string, id: Id, patch: Patch, options?: { ifVersion?: string; expires?: string | PointInTime }): this;
  increment<T>(collection: ReplicaCollection<T> | string, id: Id, amounts: Amounts, options?: { ifVersion?: string; expires?: string | PointInTime }): this;
  /** If there is no document, the whole batch fails with the status 404. */
  delete<T>(collection: ReplicaCollection<T> | string, id: Id, options?: { ifVersion?: string }): this;
  /** Changes nothing, but the batch is applied only if the document has this version; null if there must be no document. */
  check<T>(collection: ReplicaCollection<T> | string, id: Id, version: string | null): this;
  /** The batch is applied only while this program holds the lease. Otherwise it fails with the status 412, and the error has `lease`. */
  fence(lease: Lease): this;
  /** Sends the batch. Returns its position, which is the version of every document that it stored. */
  execute(options?: ChangeOptions): Promise<string>;
}

/** The calls of ReplicaBatch, which also take typed collections, and check their documents and patches. */
export interface TypedBatch {
  put<T>(collection: Typed<T>, id: Id, document: Fixed<T> | Written<Fixed<T>>, options?: OperationOptions): this;
  put<T>(collection: ReplicaCollection<T> | string, id: Id, document: T | string, options?: { ifVersion?: string; expires?: string | PointInTime }): this;
  /** If the id is taken, the whole batch fails with the status 412. */
  add<T>(collection: Typed<T>, id: Id, document: Fixed<T> | Written<Fixed<T>>, options?: Expiry): this;
  /** If the id is taken, the whole batch fails with the status 412. */
  add<T>(collection: ReplicaCollection<T> | string, id: Id, document: T | string, options?: { expires?: string | PointInTime }): this;
  /** Without upsert, the whole batch fails with the status 404 if there is no document. */
  modify<T>(collection: Typed<T>, id: Id, update: UpdateArgument<Fixed<T>>, options?: OperationOptions & Upsert & OperationFilter<FilterArgument<Fixed<T>>>): this;
  modify(collection: Untyped, id: Id, update: Update<any>, options?: OperationOptions & Upsert & OperationFilter<Filter<any>>): this;
  /** Updates the document that the filter names by the values of a unique index, or creates it. */
  upsert<T>(collection: Typed<T>, filter: FilterArgument<Fixed<T>>, update: UpdateArgument<Fixed<T>>, options?: Expiry): this;
  upsert(collection: Untyped, filter: Filter<any>, update: Update<any>, options?: Expiry): this;
  patch<T>(collection: Typed<T>, id: Id, patch: PatchOf<Fixed<T>>, options?: OperationOptions): this;
  patch<T>(collection: ReplicaCollection<T> | string, id: Id, patch: Patch, options?: { ifVersion?: string; expires?: string | PointInTime }): this;
  increment<T>(collection: Typed<T>, id: Id, amounts: AmountsOf<Fixed<T>>, options?: OperationOptions): this;
  increment<T>(collection: ReplicaCollection<T> | string, id: Id, amounts: Amounts, options?: { ifVersion?: string; expires?: string | PointInTime }): this;
  /** If there is no document, the whole batch fails with the status 404. */
  delete<T>(
    collection: Pick<ReplicaCollection<T>, 'name' | 'path'> | string, id: Id, options?: { ifVersion?: string }
  ): this;
  /** Changes nothing, but the batch is applied only if the document has this version; null if there must be no document. */
  check<T>(collection: Pick<ReplicaCollection<T>, 'name' | 'path'> | string, id: Id, version: string | null): this;
  /** The batch is applied only while this program holds the lease. Otherwise it fails with the status 412, and the error has `lease`. */
  fence(lease: Lease): this;
  /** Sends the batch, and returns what restore() needs to undo it in each collection. */
  execute(options: ChangeOptions & { undoable: true }): Promise<{ position: string } & Undo>;
  /** Sends the batch. Returns its position, which is the version of every document that it stored. */
  execute(options?: ChangeOptions): Promise<string>;
}

interface Expiry {
  expires?: string | PointInTime;
}

interface OperationFilter<F> {
  /** If the document does not meet this filter, the whole batch fails with the status 412: { stock: gte(2) }. */
  where?: F;
}

interface Upsert {
  /** Creates a missing document from the update, and from the filter's equalities. A filter must name the values of a unique index. */
  upsert?: boolean;
}

interface Omission<O> {
  /** In place of fields: the fields that the documents should not have. */
  omit?: O | readonly O[];
}

interface OperationOptions extends Expiry {
  ifVersion?: string;
}

// Queries

// The annotation keeps a collection of a subtype assignable to one of its base type. The compiler cannot prove it.
// @ts-ignore
export interface Where<out T> {
  (filter: FilterArgument<T>): ReplicaQuery<T>;
}

/** The documents that match a filter. A query never changes, and each of its calls asks the cluster again. */
export interface ReplicaQuery<T> {
  /** Returns a query for the documents that also match this filter. */
  where(filter: FilterArgument<T>): ReplicaQuery<T>;
  /** Returns up to `limit` documents, the cursor for the next ones, and the number of all. */
  page<F extends FieldPath<T> = never, O extends FieldPath<T> = never>(
    options: PageOptions & PageShape<T, F> & Omission<O> & { count: true }
  ): Promise<CountedPage<Selected<T, F, O>>>;
  /** Returns up to `limit` documents, and the cursor for the next ones. */
  page<F extends FieldPath<T> = never, O extends FieldPath<T> = never>(
    options?: PageOptions & PageShape<T, F> & Omission<O>
  ): Promise<Page<Selected<T, F, O>>>;
  /** Returns all documents. */
  list<F extends FieldPath<T> = never, O extends FieldPath<T> = never>(
    options?: ListOptions & ListShape<T, F> & Omission<O>
  ): AsyncGenerator<Document<Selected<T, F, O>>, void>;
  /** Returns all documents in an array. */
  all<F extends FieldPath<T> = never, O extends FieldPath<T> = never>(
    options?: ReadOptions & ListShape<T, F> & Omission<O>
  ): Promise<Document<Selected<T, F, O>>[]>;
  /** Returns the first document, or null if there is none. */
  first<F extends FieldPath<T> = never, O extends FieldPath<T> = never>(
    options?: ReadOptions & ListShape<T, F> & Omission<O>
  ): Promise<Document<Selected<T, F, O>> | null>;
  /** Returns the exact number of documents. */
  count(options?: ReadOptions): Promise<number>;
  /** Counts the documents, and adds up their numbers, by group. With a path into an array, each element is a row. */
  summarize<
    By extends GroupPath<T> = never, Sum extends TotalPath<T> = never, Min extends TotalPath<T> = never,
    Max extends TotalPath<T> = never, Avg extends TotalPath<T> = never,
  >(options?: TotalsOptions<By, Sum, Min, Max, Avg>): Promise<Totals<T, By, Sum, Min, Max, Avg>>;
  /** Like watch without `count`; a change of the count is a change of the page, too. */
  watch<F extends FieldPath<T> = never, O extends FieldPath<T> = never>(
    options: WatchOptions & PageShape<T, F> & Omission<O> & { count: true }
  ): AsyncGenerator<CountedPage<Selected<T, F, O>>, void> & WatchState;
  /**
   * Returns the current page, and again whenever it has changed, at most five times a second. It outlasts failovers and
   * outages; `timeout` bounds only the first page. return() ends it at any time.
   */
  watch<F extends FieldPath<T> = never, O extends FieldPath<T> = never>(
    options?: WatchOptions & PageShape<T, F> & Omission<O>
  ): AsyncGenerator<Page<Selected<T, F, O>>, void> & WatchState;
  /**
   * Like ReplicaCollection.changes, for the documents that matched before their change or after it. matched says which. A change is also
   * returned if the cluster cannot tell.
   */
  changes(options?: FeedOptions): AsyncGenerator<QueryChange<Stored<T>>, void>;
  /** Patches all documents, in steps. If the patch does not fit some, the others are patched, and the call fails with 'incomplete'. */
  patch(
    patch: PatchOf<T>, options?: BulkPatchOptions & Expiry
  ): Promise<PatchResult>;
  /** Updates all documents, in steps. If the update does not fit some, the others are updated, and the call fails with 'incomplete'. */
  modify(update: UpdateArgument<T>, options?: BulkPatchOptions & Expiry): Promise<PatchResult>;
  /** Updates the document that the filter names by the values of a unique index, or creates it. Returns the new document. */
  modifyFirst(update: UpdateArgument<T>, options: ModifyFirstOptions<T> & { upsert: true }): Promise<Document<Stored<T>>>;
  /** Updates the first document atomically, while it still matches. Returns the new document, or null if nothing matches. */
  modifyFirst(update: UpdateArgument<T>, options?: ModifyFirstOptions<T>): Promise<Document<Stored<T>> | null>;
  /** Deletes all documents, in steps. The indexes stay. If it fails after a step, the error's outcome is 'unknown'. */
  delete(options?: SelectionOptions): Promise<{ deleted: number } & Undo>;
  /** Returns a page of the documents that a restore would bring back, and changes nothing. */
  restore(at: string | PointInTime | NamedRequest, options: PreviewOptions): Promise<RestorePreview<Stored<T>>>;
  /** Restores the documents that matched at a time, as ReplicaCollection.restore does. */
  restore(at: string | PointInTime | NamedRequest, options?: RestoreOptions & { preview?: false }): Promise<RestoreResult>;
}

export interface ListShape<T, F> {
  /** Up to four paths; '-total' is descending, and 'name[folded]' ignores case and accents. */
  sort?: SortKey<T> | readonly SortKey<T>[];
  /** The only fields that the documents should have. */
  fields?: F | readonly F[];
}

export interface PageShape<T, F> extends ListShape<T, F> {
  limit?: number;
}

export interface WatchOptions extends CallOptions, Pick<PageOptions, 'cursor' | 'count'> {
  /** Gets each new status. */
  onStatus?: (status: WatchStatus) => void;
}

/** 'connecting' lasts until the first page. With 'reconnecting', the last page may be out of date. */
export type WatchStatus = 'connecting' | 'live' | 'reconnecting' | 'ended';

export interface Watch<P> extends AsyncGenerator<P, void>, WatchState {}

export interface WatchState {
  readonly status: WatchStatus;
}

export interface PreviewOptions extends RestoreOptions {
  preview: true;
  limit?: number;
  cursor?: string | null;
}

export interface TotalsOptions<By, Sum, Min, Max, Avg> extends ReadOptions {
  /** Rows with the same values are one group. 'date[month]' groups times by their month; so do [year], [week], [day] and [hour]. */
  group?: By | readonly By[];
  sum?: Sum | readonly Sum[];
  min?: Min | readonly Min[];
  max?: Max | readonly Max[];
  avg?: Avg | readonly Avg[];
  /** The order of the groups: '-count', '-sum.total', 'by.status'. */
  sort?: GroupOrder<By, Sum, Min, Max, Avg> | readonly GroupOrder<By, Sum, Min, Max, Avg>[]
    | (string extends By ? string | readonly string[] : never);
  /** The number of groups, at most 1,000. */
  limit?: number;
  /** The time zone whose days, months and years group times: 'Europe/Berlin'. */
  zone?: string;
}

/** A Summary that has only the paths that were asked for. */
export interface Totals<
  T, By extends string, Sum extends string, Min extends string, Max extends string, Avg extends string,
> {
  items: {
    by: { [P in By as ResultKey<P>]: P extends `${string}[${Period}]` ? string | null : GroupValue<T, P> };
    count: number;
    sum: Record<ResultKey<Sum>, number>;
    min: Partial<Record<ResultKey<Min>, number>>;
    max: Partial<Record<ResultKey<Max>, number>>;
    avg: Partial<Record<ResultKey<Avg>, number>>;
    skipped: Partial<Record<ResultKey<Sum | Min | Max | Avg>, number>>;
  }[];
  hint?: string;
}

// Operators

/** Conditions by path, all of which must hold; or and(), or() or not() of filters. A path leads through arrays. */
export type Filter<T> = (FieldConditions<T> & MetadataConditions) | Logic<Filter<T>> | JsonFilter;

/** What some() takes for an array of objects. */
export type ElementFilter<E> = FieldConditions<E> | Logic<ElementFilter<E>> | JsonFilter;

/** A value, or an operator, for a field of the type V. */
export type Condition<V> = Operand<V> | Operator<V> | Logic<Condition<V>>;

/** Holds if all parts hold, so also without any. */
export function and<C = any>(...parts: Fixed<C>[]): Logic<C>;
/** Holds if any part holds, so never without any. */
export function or<C = any>(...parts: Fixed<C>[]): Logic<C>;
/** Holds for exactly the documents for which the part does not. */
export function not<C = any>(part: Fixed<C>): Logic<C>;

/** The same as the value alone. In some(), it compares an element with a whole object. */
export function eq<V extends Value>(value: V): Equality<V>;
/** Any other value, or none. For an array: no such element. */
export function ne<V extends Value>(value: V): Equality<V>;
export function oneOf<V extends Value>(values: readonly V[] | ReadonlySet<V>): Equality<V>;
export function noneOf<V extends Value>(values: readonly V[] | ReadonlySet<V>): Equality<V>;
export function gt<V extends Scalar>(bound: V): Comparison<V>;
export function gte<V extends Scalar>(bound: V): Comparison<V>;
export function lt<V extends Scalar>(bound: V): Comparison<V>;
export function lte<V extends Scalar>(bound: V): Comparison<V>;

/** Null, or missing. */
export function isNull(): Presence;
/** The field is there, even if it is null. */
export function exists(): Presence;
export function hasType(type: 'string' | 'number' | 'boolean' | 'null' | 'array' | 'object'): Presence;

/** Contains the text, whatever its case and accents. An empty string is no condition. */
export function like(text: string): TextTest;
export function startsWith(prefix: string): TextTest;
/** Equal but for the case of letters, as a unique index with ignoreCase takes it. */
export function equalsIgnoreCase(text: string): TextTest;
/** The pattern may have the flag i. */
export function matches(pattern: RegExp): TextTest;

/** One element of an array meets the whole filter, some({ sku, count: gt(1) }), or the condition, some(gt(1)). */
export function some<C = any>(element: Fixed<C>): ElementTest<C>;
export function hasAll<V extends Value>(elements: readonly V[] | ReadonlySet<V>): ArrayTest<V>;
export function hasLength(length: number): ArrayTest<never>;

/** A filter in the nodes' language (docs/build/queries.md), or its JSON text, as it is. Never pass a stranger's input. */
export function jsonFilter(filter: object | string): JsonFilter;

// The results of operators. Their fields exist only for the compiler.
export interface Logic<C> { readonly '~logic': C }
export interface Equality<V> { readonly '~equality': V }
export interface Comparison<V> { readonly '~comparison': V }
export interface Presence { readonly '~presence': true }
export interface TextTest { readonly '~text': true }
export interface ElementTest<C> { readonly '~element': C }
export interface ArrayTest<V> { readonly '~array': V }
export interface JsonFilter { readonly '~json': true }

// Updates

/** New values or operators, by path. In a path, $[] stands for all elements, and $ for the first one that the filter has matched. */
export type Update<T> = {
  [Entry in Entries<T, AtPosition | '.$' | '.$[]'> as Entry[0]]?:
    FieldUpdate<Entry[1]> | ({} extends Record<Entry[0], 0> ? Removal : never); // a key of a Record may be missing
};

/** Removes the field. */
export function unset(): Removal;
/** Sets the field only in the new document of an upsert. */
export function setOnInsert<V = any>(value: Fixed<V>): Insertion<V>;
/** Moves the value at an earlier path here, if there is one. */
export function renameFrom(path: string): Renaming;
/** Adds to a number. A missing field counts as 0. */
export function inc(amount: number | bigint): Increment;
/** Keeps the smaller of the stored value and this one. */
export function min<V extends number | string | Time>(value: V): Extreme<V>;
/** Keeps the larger of the stored value and this one. */
export function max<V extends number | string | Time>(value: V): Extreme<V>;
/** Appends the elements. A missing field becomes an array. */
export function push<E = any>(...elements: Fixed<E>[]): ElementUpdate<E>;
/** Appends those of the elements that the array does not have. */
export function addToSet<E = any>(...elements: Fixed<E>[]): ElementUpdate<E>;
/** Removes all elements that equal the whole value. */
export function pull<E = any>(element: Fixed<E>): ElementUpdate<E>;
/** Removes all elements that meet a filter, pullWhere({ sku }), or a condition, pullWhere(lt(5)). */
export function pullWhere<C = any>(condition: Fixed<C>): ElementRemoval<C>;

// The results of these operators. Their fields exist only for the compiler.
export interface Removal { readonly '~unset': true }
export interface Insertion<V> { readonly '~insert': V }
export interface Renaming { readonly '~rename': true }
export interface Increment { readonly '~inc': true }
export interface Extreme<V> { readonly '~extreme': V }
export interface ElementUpdate<E> { readonly '~elements': E }
export interface ElementRemoval<C> { readonly '~pull': C }

// Typed collections

/** The calls of ReplicaCollection, checked against the document's type. For JSON text, use ReplicaCollection. */
export interface TypedCollection<T> extends Omit<ReplicaCollection<Stored<T>>, CheckedCalls>, Typed<T> {
  /** Returns a query for the documents that match a filter; {} selects all. */
  readonly where: Where<T> & WhereOfConstraint<T, T>;
  /** Stores the document, or replaces the existing one. The result's value is the argument. */
  put(id: Id, document: T, options?: PutOptions): Promise<Document<T>>;
  put(id: Id, document: Written<T>, options?: PutOptions): Promise<Document<Written<T>>>;
  /** Stores any number of documents in batches, and returns how many. An error has the number that are `stored`. */
  putMany(entries: DocumentEntries<T | Written<T>>, options?: PutManyOptions): Promise<number>;
  /** Stores a new document under a generated id. */
  add(document: T, options?: PutOptions): Promise<Document<T>>;
  add(document: Written<T>, options?: PutOptions): Promise<Document<Written<T>>>;
  /** Stores a new document. Fails with the status 412 if the id is taken. */
  add(id: Id, document: T, options?: PutOptions): Promise<Document<T>>;
  add(id: Id, document: Written<T>, options?: PutOptions): Promise<Document<Written<T>>>;
  /** Changes fields atomically, in one request, and returns the new document. Without upsert, the document must exist. */
  modify(id: Id, update: UpdateArgument<T>, options?: ModifyOptions): Promise<Document<Stored<T>>>;
  /** Reads the document, changes it and writes what is different. Starts again if somebody else was faster. */
  update(
    id: Id,
    change: (value: Stored<T>) => T | Written<T> | void | Promise<T | Written<T> | void>,
    options?: Omit<PutOptions, 'ifVersion' | 'idempotencyKey'>
  ): Promise<Document<Stored<T>>>;
  /** Applies a merge patch, in which null removes a field and keys are not paths, or a JSON Patch. Returns the new version. */
  patch(id: Id, patch: PatchOf<T> | Partial<T>, options?: PutOptions): Promise<string>;
  /** Adds to numbers of an existing document, in one request. value is undefined if the node cannot return it. */
  increment(
    id: Id, amounts: AmountsOf<T>, options?: PutOptions
  ): Promise<{ id: string; version: string; value: Stored<T> | undefined }>;
  /** Deletes the document, and returns what restore() needs to undo that. */
  delete(id: Id, options: ChangeOptions & { undoable: true; ifVersion?: string }): Promise<{ deleted: boolean } & Undo>;
  /** Deletes the document. Returns whether there was one. */
  delete(id: Id, options?: WriteOptions): Promise<boolean>;
  list<F extends FieldPath<T> = never, O extends FieldPath<T> = never>(
    query?: UrlQuery<T, F> & { limit?: never }, options?: ListOptions & Omission<O>
  ): AsyncGenerator<Document<Selected<T, F, O>>, void>;
  page<F extends FieldPath<T> = never, O extends FieldPath<T> = never>(
    query: UrlQuery<T, F> | undefined, options: PageOptions & Omission<O> & { count: true }
  ): Promise<CountedPage<Selected<T, F, O>>>;
  page<F extends FieldPath<T> = never, O extends FieldPath<T> = never>(
    query?: UrlQuery<T, F>, options?: PageOptions & Omission<O>
  ): Promise<Page<Selected<T, F, O>>>;
  summarize<
    By extends GroupPath<T> = never, Sum extends TotalPath<T> = never, Min extends TotalPath<T> = never,
    Max extends TotalPath<T> = never, Avg extends TotalPath<T> = never,
  >(query?: OrComputed<UrlFilters<T>>, options?: TotalsOptions<By, Sum, Min, Max, Avg>): Promise<Totals<T, By, Sum, Min, Max, Avg>>;
  deleteWhere(query: OrComputed<UrlFilters<T>>, options?: SelectionOptions): Promise<{ deleted: number } & Undo>;
  patchWhere(
    query: OrComputed<UrlFilters<T>>, patch: PatchOf<T>, options?: BulkPatchOptions
  ): Promise<PatchResult>;
  /** Returns a page of the documents that a restore would bring back, and changes nothing. */
  restore(
    at: string | PointInTime | NamedRequest, query: OrComputed<UrlFilters<T>> | undefined, options: PreviewOptions
  ): Promise<RestorePreview<Stored<T>>>;
  /** Restores documents that existed at a time and were deleted since; with until, it also undoes changes. */
  restore(
    at: string | PointInTime | NamedRequest, query?: OrComputed<UrlFilters<T>>, options?: RestoreOptions & { preview?: false }
  ): Promise<RestoreResult>;
  /** Creates an index. For a unique index, the call waits until the stored documents are checked. */
  putIndex(
    name: string, definition: IndexPath<T> | readonly IndexPath<T>[] | IndexOf<T>, options?: ChangeOptions
  ): Promise<{ hint?: string }>;
}

export interface IndexOf<T> extends Pick<IndexDefinition, 'unique' | 'ignoreCase'> {
  path?: IndexPath<T>;
  paths?: readonly IndexPath<T>[];
  /** With unique: only the documents that match these filters hold a value. */
  where?: UrlFilters<T>;
  /** In place of where: a filter as in where(), such as { deletedAt: isNull() }. */
  filter?: Filter<T>;
}

/** A value as it comes back from JSON: a Date is a string, and methods are gone. */
export type Stored<T> =
  unknown extends T ? T
  : T extends { toJSON(...parameters: any): infer Json } ? Json
  : T extends Scalar ? T
  : T extends readonly (infer E)[] ? (number extends T['length'] ? Stored<E>[] : { [K in keyof T]: Stored<T[K]> })
  : T extends object ? { [K in keyof T as DataKey<T, K>]: Stored<T[K]> }
  : T;

/** A value as it can be written: as its type says, or as it was read. */
export type Written<T> =
  unknown extends T ? T
  : T extends { toJSON(...parameters: any): infer Json } ? T | Json
  : T extends Scalar ? T
  : T extends readonly (infer E)[]
    ? (number extends T['length'] ? readonly Written<E>[] : { readonly [K in keyof T]: Written<T[K]> })
  : T extends object ? { [K in keyof T as DataKey<T, K>]: Written<T[K]> }
  : T;

/** A stored document with only the paths F, or without the paths O; the whole document if there are none. */
export type Selected<T, F extends string, O extends string = never> =
  [F] extends [never] ? ([O] extends [never] ? Stored<T> : Omitted<Stored<T>, O>) : Picked<Stored<T>, F>;

/** An object to merge, in which null removes an optional field, or a JSON Patch. */
export type PatchOf<T> = unknown extends T ? Patch : MergePatch<T> | readonly PatchOperation<T>[];

/** What to add to numbers, by their paths. */
export type AmountsOf<T> = { [P in PathTo<Entries<T, AtPosition>, number>]?: number };

/** Filters as they are named in a URL: { status: 'open', 'total[gte]': 10 }. */
export type UrlFilters<T> =
  & UrlFiltersOf<Exclude<RowEntries<T>, OpenEntries<RowEntries<T>>>>
  & { [Path in OpenEntries<RowEntries<T>>[0] | SeveralPaths]?: FilterValue | readonly FilterValue[] }
  & { '.valid'?: boolean };

export type FieldPath<T> = Entries<T, ''>[0];
export type SortKey<T> = `${'' | '-'}${OrderedPath<T, AtPosition>}`;
export type IndexPath<T> = OrderedPath<T, AtEach | AtPosition>;
export type TotalPath<T> = PathTo<Entries<T, AtEach | AtPosition>, number>;
export type GroupPath<T> =
  | PathTo<RowEntries<T>, Scalar>
  | `${PathTo<RowEntries<T>, string | Time>}[${Period}]`;

// The rest are helpers, which this line keeps from being exported.
export {};

/**
 * The mark of a TypedCollection, which exists only for the compiler. With the whole type as a batch's parameter, the
 * compiler would infer a wrong T for `batch.put(store.collection('a'), …)`.
 */
interface Typed<T> { readonly '~document': T }

type Untyped = string | { readonly name: string; readonly path: string; readonly '~document'?: never };

type CheckedCalls =
  | 'where' | 'put' | 'add' | 'update' | 'patch' | 'increment' | 'delete' | 'list' | 'page' | 'summarize'
  | 'deleteWhere' | 'patchWhere' | 'restore' | 'putIndex' | 'modify' | 'putMany';

type Scalar = string | number | bigint | boolean | Time;
type Value = Scalar | object;
type Leaf = Scalar | { toJSON(...parameters: any): unknown } | null | undefined;
type Period = 'year' | 'month' | 'week' | 'day' | 'hour';

/** Keeps T from being inferred at this place, as NoInfer does from TypeScript 5.4 on. */
type Fixed<T> = [T][T extends unknown ? 0 : never];

type DataKey<T, K extends keyof T> = unknown extends T[K] ? K : T[K] extends Function ? never : K;

// The ways in which a path goes on in an array. With '', it names no element.
type AtEach = '[]';
type AtPosition = `.${number}`;

type SeveralPaths = `[${string},${string}]${string}`;

/**
 * Each path of a document with its type, as a union of [path, type]. Every path is allowed below a field of an unknown
 * type, below four fields and arrays, and in a second array: types that contain each other would have too many paths.
 */
type Entries<T, Step extends string, Dot extends string = '.'> =
  unknown extends T ? [string, any]
  : FieldEntries<T, '', Step, Dot, []> extends infer All extends [string, unknown] ? All
  : never;

type FieldEntries<T, Prefix extends string, Step extends string, Dot extends string, Depth extends 0[]> =
  T extends unknown
    ? string extends keyof T
      ? [`${Prefix}${string}`, T[keyof T] extends Leaf ? T[keyof T] : any]
      : [keyof T] extends [never]
        ? [`${Prefix}${string}`, any]
        : {
          [K in keyof T & (string | number)]: [DataKey<T, K>] extends [never]
            ? never
            : ValueEntries<T[K], `${Prefix}${K}`, Step, Dot, [...Depth, 0]>;
        }[keyof T & (string | number)]
    : never;

type ValueEntries<V, Path extends string, Step extends string, Dot extends string, Depth extends 0[]> =
  [Path, V] | InnerEntries<V, Path, Step, Dot, Depth>;

type InnerEntries<V, Path extends string, Step extends string, Dot extends string, Depth extends 0[]> =
  unknown extends V ? [`${Path}${Dot | Exclude<Step, ''>}${string}`, any]
  : V extends Leaf ? never
  : V extends readonly (infer E)[]
    ? [Step] extends [never]
      ? [Path, any] | [`${Path}${Dot}${string}`, any]
      : ElementEntries<E, `${Path}${Step}`, Dot, [...Depth, 0]>
  : Depth extends { length: 4 | 5 } ? [`${Path}${Dot}${string}`, any]
  : FieldEntries<V, `${Path}${Dot}`, Step, Dot, Depth>;

type ElementEntries<E, Path extends string, Dot extends string, Depth extends 0[]> =
  Path extends unknown ? ValueEntries<E, Path, never, Dot, Depth> : never;

type MetadataEntries = ['.id' | '.version' | '.updatedBy', string] | ['.updatedAt', PointInTime];
type RowEntries<T> = Entries<T, AtEach | AtPosition> | MetadataEntries;

/** The paths of the entries that can have a value of the type V. */
type PathTo<Entry, V> = Entry extends [infer Path extends string, infer Found]
  ? (unknown extends Found ? Path : Found extends V ? Path : never)
  : never;

type OrderedPath<T, Step extends string> =
  | Entries<T, Step>[0]
  | MetadataEntries[0]
  | `${PathTo<Entries<T, AtPosition>, string>}[folded]`;

type FieldConditions<T> = { [Entry in Entries<T, '' | AtEach | AtPosition> as Entry[0]]?: Condition<Entry[1]> };
type MetadataConditions = { [Entry in MetadataEntries as Entry[0]]?: Condition<Entry[1]> } & { '.valid'?: boolean };

/**
 * Also allows a computed key, { [`votes.${user}`]: 1 }. The compiler takes that for any string, so its value would have to fit all
 * patterns, such as `tags.${number}`. The second alternative has no patterns.
 */
type OrComputed<ByPath> = ByPath | { [Path in keyof ByPath as {} extends Record<Path, 0> ? never : Path]: ByPath[Path] };

// Calls take more than Filter and Update, whose variables would lose their fields in such a union. MetadataConditions and Partial fit a T
// that is a type parameter.
type FilterArgument<T> = OrComputed<FieldConditions<T> & MetadataConditions> | MetadataConditions | Logic<FilterArgument<T>> | JsonFilter;
type UpdateArgument<T> = OrComputed<Update<T>> | Partial<T>;

/** In a function with `T extends Owned`, the compiler resolves this type with Owned as Known, so that a filter can name its fields. */
type WhereOfConstraint<Known, T> = Known extends unknown ? WhereOfFields<Known, T> : never;

// @ts-ignore: the annotations are needed as for Where.
interface WhereOfFields<out Known, out T> {
  (filter: FilterArgument<Known>): ReplicaQuery<T>;
}

type FieldUpdate<V> = Written<V> | Insertion<Written<V>> | Renaming | UpdateByType<V>;

type UpdateByType<V> =
  V extends undefined ? Removal
  : V extends number ? Increment | Extreme<V>
  : V extends string | Time ? Extreme<string | Time>
  : V extends readonly (infer E)[] ? ElementUpdate<Written<E>> | ElementRemoval<ElementCondition<E>>
  : never;

/** What a field of the type V is compared with. */
type Operand<V> = unknown extends V ? Value : V extends null | undefined ? never : Written<V> | LongNumber<V>;
type LongNumber<V> = number extends V ? bigint : never;

/** A bound need not be one of the field's values. A Time bounds a time that is declared as a string. */
type Bound<V> =
  unknown extends V ? Scalar
  : Stored<V> extends infer S
    ? S extends string ? string | Time : S extends number ? number | bigint : S extends boolean ? boolean : never
    : never;

type Operator<V> = Equality<Operand<V>> | Comparison<Bound<V>> | Presence | OperatorByType<V>;

type OperatorByType<V> =
  unknown extends V ? TextTest | ElementTest<any> | ArrayTest<Value>
  : V extends readonly (infer E)[] ? ElementTest<ElementCondition<E>> | ArrayTest<Operand<E>>
  : Stored<V> extends string ? TextTest
  : never;

type ElementCondition<E> =
  unknown extends E ? any
  : [E] extends [Leaf | readonly unknown[]] ? Condition<E>
  : ElementFilter<Exclude<E, Leaf>> | OrComputed<FieldConditions<Exclude<E, Leaf>>> | Equality<Operand<E>> | Presence | Extract<Operand<E>, Scalar>;

/** The entries whose paths may go on with anything, so also with an operator. */
type OpenEntries<Entry> = Entry extends [infer Path extends string, unknown]
  ? (`${Path}[eq]` extends Path ? [Path, any] : never)
  : never;

type UrlFiltersOf<All extends [string, unknown]> =
  & { [Entry in All as `${Entry[0]}${'' | '[eq]'}`]?: UrlValue<Entry[1]> }
  & { [Entry in All as `${Entry[0]}[${'ne' | 'in' | 'nin'}]`]?: UrlValue<Entry[1]> | readonly UrlValue<Entry[1]>[] }
  & { [Entry in All as `${Entry[0]}[${'gt' | 'gte' | 'lt' | 'lte'}]`]?: Bound<Entry[1]> }
  & { [Entry in All as `${Entry[0]}[contains]`]?: UrlPart<Entry[1]> | readonly UrlPart<Entry[1]>[] }
  & { [Path in PathTo<All, string | Time> as `${Path}[prefix]`]?: string }
  & { [Path in PathTo<All, string | readonly string[]> as `${Path}[like]`]?: string | readonly string[] }
  & { [Entry in All as `${Entry[0]}[exists]`]?: boolean };

/** A query in URL form. The second alternative lets a query without filters compile if T is a type parameter. */
type UrlQuery<T, F> = (OrComputed<UrlFilters<T>> & PageShape<T, F>) | PageShape<T, F>;

type UrlValue<V> = unknown extends V ? FilterValue : Extract<Operand<V> | V, FilterValue>;
type UrlPart<V> =
  unknown extends V ? FilterValue : V extends readonly (infer E)[] ? UrlValue<E> : V extends string ? string : never;

type MergePatch<T> = T extends unknown
  ? { [K in keyof T as DataKey<T, K>]?: MergedValue<T[K]> | (string extends K ? null : never) }
  : never;

type MergedValue<V> =
  unknown extends V ? V
  : V extends undefined ? null
  : V extends Leaf | readonly unknown[] ? Written<V>
  : MergePatch<V>;

type PatchOperation<T, All extends [string, unknown] = Entries<T, `/${number | '-'}`, '/'>> =
  | (All extends unknown ? { op: 'add' | 'replace' | 'test'; path: `/${All[0]}`; value: Written<All[1]> } : never)
  | { op: 'remove'; path: `/${All[0]}` }
  | { op: 'move' | 'copy'; from: `/${All[0]}`; path: `/${All[0]}` }
  | { op: 'increment'; path: `/${PathTo<All, number>}`; value: number };

type Picked<V, F extends string> =
  unknown extends V ? V
  : V extends readonly (infer E)[] ? Picked<E, F>[]
  : V extends Leaf ? undefined
  : string extends keyof V ? Partial<V>
  : { [K in keyof V as K extends FirstName<F> ? K : never]: K extends F ? V[K] : Picked<V[K], PathBelow<F, K>> };

type Omitted<V, O extends string> =
  [O] extends [never] ? V
  : unknown extends V ? V
  : V extends readonly (infer E)[] ? Omitted<E, O>[]
  : V extends Leaf ? V
  : { [K in keyof V as K extends O ? never : K]: Omitted<V[K], PathBelow<O, K>> };

type FirstName<Path> = Path extends `${infer Name}.${string}` ? Name : Path;
type PathBelow<Path, Name> = Path extends `${Name & string}.${infer Rest}` ? Rest : never;

/** A path as a node names it in its results: without a period, and with a backslash before each hyphen. */
type ResultKey<Path extends string> =
  Path extends `${infer Time}[${Period}]` ? ResultKey<Time>
  : Path extends `${infer Start}-${infer Rest}` ? `${Start}\\-${ResultKey<Rest>}`
  : Path;

type GroupOrder<By, Sum, Min, Max, Avg> =
  | 'count' | '-count' | OrderBy<'by', By> | OrderBy<'sum', Sum> | OrderBy<'min', Min> | OrderBy<'max', Max> | OrderBy<'avg', Avg>;

type OrderBy<Name extends string, Path> = Path extends string ? `${'' | '-'}${Name}.${ResultKey<Fixed<Path>>}` : never;

/** Rows without a plain value at the path are in the group null, also if an optional field above it is missing. */
type GroupValue<T, Path, Entry = RowEntries<T>> = Entry extends [infer Known, infer V]
  ? (Path extends Known ? Extract<Stored<V>, Scalar> | null : never)
  : never;
