// Types that the modules share, and that programs do not see. All times are in milliseconds.

/** A node, as far as the client knows it. */
export interface KnownNode {
  readonly address: string;
  /** After a failure, the node is not asked before this time of performance.now(), unless all nodes have failed. */
  backAt: number;
}

/** A parameter of a query string, not encoded. */
export type Parameter = [name: string, value: string];

/** The options of all calls, after checkOptions. */
export interface Options {
  stopTimeout?: number;
  slowHandlerTime?: number;
  allowReplay?: boolean;
  onStatus?: (status: import('../restreplicas.js').WatchStatus) => void;
  /** Tells a watch whether its call reaches a node that is up to date. Programs cannot pass it. */
  onContact?: (hasContact: boolean) => void;
  signal?: AbortSignal;
  timeout?: number;
  consistency?: string;
  maxStaleness?: number;
  minPosition?: string;
  '.at'?: string;
  ifVersion?: string | null;
  idempotencyKey?: string;
  acks?: string;
  actor?: string;
  expires?: string;
  limit?: string;
  pageSize?: string;
  sort?: string;
  fields?: string;
  omit?: string;
  offset?: string;
  cursor?: string;
  count?: boolean;
  group?: string;
  sum?: string;
  min?: string;
  max?: string;
  avg?: string;
  zone?: string;
  until?: string;
  preview?: boolean;
  all?: boolean;
  allowIncomplete?: boolean;
  upsert?: boolean;
  where?: unknown;
  undoable?: boolean;
  since?: string;
  id?: string;
  idPrefix?: string;
  includePrevious?: boolean;
  include?: string;
  method?: string;
  headers?: Record<string, string>;
  body?: string | Uint8Array<ArrayBuffer> | Blob;
  wait?: number;
  ttl?: number;
  collection?: string;
  holder?: string;
  onError?: (error: any) => void;
  apiKey?: string;
  nodeTimeout?: number;
  fetch?: typeof globalThis.fetch;
  onHint?: (hint: string) => void;
}

/** What a call asks of the cluster. It is sent to one node after the other until one answers. */
export interface StoreRequest {
  method: string;
  /** The path with its query string, encoded. */
  path: string;
  options: Options;
  /** Names are in lower case. */
  headers?: Record<string, string>;
  body?: string | Uint8Array<ArrayBuffer>;
  /** The time that a node may need for the request, in addition to nodeTimeout. */
  wait?: number;
  /** Whether the request is a list or an aggregation, on which a node works until its timeout. */
  isQuery?: boolean;
  /** Whether the request continues a query that has just needed more time, so that its first attempt is long. */
  beginsLong?: boolean;
  /** Whether the request is a read that the leader should answer, whatever its method. */
  readsFromLeader?: boolean;
  /** Whether later reads go to another node if the asked node responds with a state that may be old. */
  leavesStaleNode?: boolean;
  /** Whether the caller wants the body as bytes instead of text. */
  wantsBytes?: boolean;
  /** Whether a status that is no success is returned to the caller instead of thrown. */
  accepts?: (status: number, problem: Problem) => boolean;
  /** How to learn whether the write happened, if repeating the call with its idempotencyKey is not possible. */
  advice?: string;
}

/** A route that takes a query. */
export interface QueryRoute {
  readonly path: string;
  request(parameters: Parameter[], options: Options): StoreRequest;
}

/** One HTTP request to one node. */
export interface Message {
  address: string;
  path: string;
  method: string;
  headers: Record<string, string>;
  body?: string | Uint8Array<ArrayBuffer>;
}

/** The part of fetch's Response that the client uses. */
export interface HttpResponse {
  readonly status: number;
  readonly statusText: string;
  readonly headers: { get(name: string): string | null } & Iterable<[string, string]>;
  readonly redirected: boolean;
  readonly url: string;
  text(): Promise<string>;
  json(): Promise<any>;
  arrayBuffer(): Promise<ArrayBuffer>;
}

/** A request in progress. */
export interface Exchange {
  readonly response: Promise<HttpResponse>;
  /** Closes the connection, so that waiting for the response or its body fails. */
  cancel(): void;
}

export interface Transport {
  start(message: Message): Exchange;
}

/** The body of a refusal (RFC 9457). A proxy's refusal has none of these members. */
export interface Problem {
  type?: string;
  detail?: string;
  parameter?: string;
  outcome?: string;
  position?: string;
  current?: string | null;
  operation?: number;
  path?: string;
  index?: string;
  holder?: string;
  ids?: string[];
  errors?: { pointer: string; detail: string }[];
}
