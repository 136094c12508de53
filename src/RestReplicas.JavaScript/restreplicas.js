// The client of RestReplicas for browsers, Node.js, Deno and Bun. docs/clients.md explains it, and restreplicas.d.ts describes every call.
// @ts-self-types="./restreplicas.d.ts"

const MOMENT = 100; // all times are in milliseconds. This is about the time of a failover, and the time in which a write reaches healthy followers
const MAX_PAUSE = 10_000; // proxies that limit rates may ask for an hour
const MAX_NODE_TIMEOUT = 30_000;
const MAX_WAIT = 60_000; // nodes refuse to wait longer
const CHANGES_WAIT = 5_000; // a frozen node is noticed after this time
const MAX_REDIRECTS = 5;
const MAX_CRASHES = 3; // more attempts do not help if the request causes the error
const TEMPORARY = [307, 308, 408, 429, 500, 501, 502, 503, 504]; // the next attempt may succeed

export class ReplicaStoreError extends Error {
  constructor(message, details) {
    Object.assign(super(message), { name: 'ReplicaStoreError', outcome: 'notApplied' }, details);
  }
}

export class ReplicaStore {
  #options;
  #configured;
  #nodes = []; // { address, backAt }: after a failure, a node is not asked again before backAt
  #leader;
  #reader; // the node that answers reads
  #namedBy; // the leader that was asked for the addresses of all nodes
  #redirect = 'manual';
  #seen = new Map(); // cluster (a load balancer may have several) → the newest position that was seen. Reads return nothing older
  #wroteAt = -Infinity;
  #updates = new Map(); // path → the last update of that document

  constructor(nodes, { apiKey, ...options } = {}) {
    this.#configured = String(nodes).split(',').filter((text, i) => text.trim() || !i).map(text => addressOf(text)
      ?? refuse(`'${text}' is no address of a node. One looks like http://n1:8081; separate several with commas.`));
    this.apiKey = apiKey;
    this.#options = { timeout: 30_000, nodeTimeout: 1_000, fetch: (...request) => fetch(...request), ...options };
    this.#know(this.#configured);
    this.#leader = this.#reader = this.#nodes[Math.floor(Math.random() * this.#nodes.length)]; // spreads the reads of many clients
  }

  collection = name => new ReplicaCollection(this, name);
  batch = () => new ReplicaBatch(this);
  changes = options => changesOf(this, '/v1', options);
  fetch = (path, options) => this.send(path, { ...options, isRefused: () => false });
  read = async (path, options) => (await this.send(path, options)).json();

  async getPosition({ path = '/v1', ...options } = {}) {
    const { next } = await this.read(`${path}/_changes?limit=1`, options);
    return this.#seen.get(undefined) ?? next; // the node may be behind what was seen
  }

  /** Runs the updates of one document one after the other. Concurrently, each write would make all others start again. */
  takeTurn(path, update, timeout = this.#options.timeout) {
    let [until, timer] = [performance.now() + timeout];
    const waited = Promise.race([this.#updates.get(path), new Promise(resolve => timer = setTimeout(resolve, Math.min(timeout, 2 ** 30)))]);
    const turn = waited.then(() => clearTimeout(timer)).then(() => update(() => until - performance.now()));
    const end = turn.catch(() => {}).then(() => this.#updates.get(path) === end && this.#updates.delete(path));
    this.#updates.set(path, end);
    return turn;
  }

  /** Sends a request to one node after the other until there is an answer that another attempt would not change, or the time is over. */
  async send(path, { method = 'GET', headers, body, signal, timeout = this.#options.timeout, wait = 0, toLeader, isRefused = isRefusal, ...parameters } = {}) {
    const isWrite = !['GET', 'HEAD', 'OPTIONS'].includes(method);
    const own = { ...this.apiKey && { 'x-api-key': this.apiKey }, ...isWrite && { 'idempotency-key': createName() } };
    const request = { method, body, headers: { ...own, ...Object.fromEntries(new Headers(headers)) } };
    const isSession = !isWrite && /^\/v1(?!\w)(?!.*\/_changes(\?|$))/.test(path) && (parameters.consistency ?? parameters.maxStaleness ?? parameters.minPosition) === undefined;
    const choose = () => this.#choose(isWrite || toLeader || (isSession && performance.now() - this.#wroteAt < MOMENT));
    const until = performance.now() + timeout;
    let [node, limit, count, crashes, redirects] = [choose(), this.#options.nodeTimeout + wait + (body?.length ?? 0) / 1_000, 0, 0, 0];
    let isInDoubt = false; // whether a write may have happened
    const errorOf = (message, details) => new ReplicaStoreError(message, { outcome: isInDoubt ? 'unknown' : 'notApplied', idempotencyKey: request.headers['idempotency-key'], ...details });
    for (;;) {
      const time = Math.max(1, Math.min(limit, until - performance.now()));
      // The node answers before the time is over, even if it waits for other nodes. So a silent node has failed.
      const patience = isWrite || Object.values(parameters).some(Boolean) ? { timeout: Math.ceil(Math.min(time * 0.8, MAX_WAIT)) } : {};
      const { response, from, error, isSilent } = await this.#ask(node, withQuery(path, { ...patience, ...parameters }), request, time, signal);
      const [status, location] = [response?.status, response?.headers.get('Location')];
      const isRedirect = status === 307 || status === 308;
      const leader = isRedirect && redirects++ < MAX_REDIRECTS && this.#find(node, location, path);
      if (leader && leader.backAt <= performance.now()) {
        node = leader;
        continue;
      }

      const problem = response && !response.ok ? await response.clone().json().catch(() => {}) ?? {} : {};
      if (response && !TEMPORARY.includes(status)) {
        const [cluster, position] = ['Replica-Cluster', 'Replica-Position'].map(name => response.headers.get(name) ?? undefined);
        const seen = this.#seen.get(cluster);
        if (isSession && (parameters.minPosition ? status === 409 : isBefore(position, seen) && (response.ok || status === 404))) {
          parameters = { ...parameters, minPosition: status === 409 ? undefined : seen }; // the cluster was restored from an older state, or the node is behind
          this.#seen.set(cluster, parameters.minPosition);
          continue;
        }

        this.#seen.set(cluster, isBefore(seen, position) ? position : seen);
        [this.#wroteAt, this.#leader] = isWrite && response.ok ? [performance.now(), from] : [this.#wroteAt, this.#leader];
        cluster || this.#findNodes(); // behind a load balancer for several clusters, this would find the nodes of only one
        if (!isRefused(response)) {
          return response;
        }

        isInDoubt &&= !position; // a refusal says nothing about earlier attempts, unless the write is in the log
        throw errorOf((problem.detail ?? `${method} ${path} was answered ${status}, but not by a node of RestReplicas.`) + (isInDoubt ? ' An earlier attempt may have happened.' : ''), {
          statusCode: status, problem: problem.type, currentVersion: problem.current, position: problem.position ?? position,
          operation: problem.operation ?? (/^\/operations\/\d/.test(problem.path) ? parseInt(problem.path.split('/')[2]) : undefined),
        });
      }

      isInDoubt ||= isWrite && (response ? problem.outcome === 'unknown' || (!problem.outcome && [502, 504].includes(status))
        : !/refused|ENOTFOUND/i.test(`${error.cause?.code} ${error.code} ${error.message}`)); // browsers do not say whether anything was sent
      const reason = node.address + (isRedirect ? ` says that the leader is at ${location}, which does not answer`
        : response ? ` answers ${status}: ${problem.detail?.replace(/\.$/, '') ?? 'it is no node of RestReplicas, or a proxy in front of one'}`
        : isSilent ? ' did not answer in time' : ` broke off or is not there (${error.cause?.message || error.message})`);
      const retryAfter = status === 429 ? 1_000 * response.headers.get('Retry-After') || 0 : 0;
      node.backAt = performance.now() + (isRedirect ? 0 : isSilent ? this.#options.nodeTimeout : Math.max(MOMENT, Math.min(retryAfter, MAX_PAUSE)));
      limit *= isSilent && limit < MAX_NODE_TIMEOUT ? 2 : 1; // the node may only be slow
      [node, redirects, count, crashes] = [choose(), 0, count + 1, crashes + (status === 500)];
      const pause = Math.max(node.backAt - performance.now(), 20 * Math.random() * Math.min(count, 24));
      if (signal?.aborted || performance.now() + pause >= until || crashes === MAX_CRASHES) {
        const outcome = !isWrite ? '' : isInDoubt ? ' It may have happened: repeat it with the same idempotencyKey to learn that.' : ' It did not happen.';
        throw errorOf(`${method} ${path} failed: ${reason}.${outcome}`, { position: problem.position, cause: error, ...signal?.aborted && { name: 'AbortError', cause: signal.reason } });
      }

      await new Promise(resolve => setTimeout(resolve, pause));
    }
  }

  /** Returns the response with its whole body, and the node that sent it; or the error. */
  async #ask(node, url, request, limit, signal) {
    const silence = new AbortController();
    let timer = setTimeout(() => silence.abort(), limit);
    try {
      const ends = AbortSignal.any([silence.signal, signal].filter(Boolean));
      const response = await this.#options.fetch(node.address + url, { ...request, cache: 'no-store', redirect: this.#redirect, signal: ends });
      if (response.type === 'opaqueredirect') { // browsers hide the address of a redirect, so let them follow it
        this.#redirect = 'follow';
        return await this.#ask(node, url, request, limit, signal);
      }

      clearTimeout(timer);
      timer = setTimeout(() => silence.abort(), 10 * limit); // the node works, but the connection may be slow
      const body = await response.blob();
      return { response: new Response(body.size ? body : null, response), from: (response.redirected && this.#find(node, response.url, url)) || node };
    } catch (error) {
      return { error, isSilent: silence.signal.aborted };
    } finally {
      clearTimeout(timer);
    }
  }

  /** Returns the leader or the reader, or another node if that one has failed. */
  #choose(toLeader) {
    const now = performance.now();
    const all = [toLeader ? this.#leader : this.#reader, ...this.#nodes.toSorted(() => Math.random() - 0.5)];
    const [next] = all.sort((a, b) => Math.max(a.backAt, now) - Math.max(b.backAt, now));
    this.#reader = toLeader ? this.#reader : next;
    return next;
  }

  /** Returns the leader to which a node redirects a request; undefined if the address is not a node's, or is not safe. */
  #find(node, location, path) {
    const [target, end] = [new URL(location, node.address), path.split('?')[0]];
    if (target.pathname.endsWith(end) && isSafe(node, target.href)) {
      const address = target.origin + target.pathname.slice(0, -end.length);
      this.#know([...this.#nodes.map(known => known.address), address]);
      const leader = this.#nodes.find(known => known.address === address);
      leader.backAt = leader === this.#leader ? leader.backAt : 0; // a node that was just elected works, even if it has failed before
      return this.#leader = leader;
    }
  }

  /** Asks each new leader for the addresses of all nodes, in the background: one may have been replaced. */
  async #findNodes() {
    const node = this.#leader;
    if (this.#namedBy !== node) {
      this.#namedBy = node;
      const { response } = await this.#ask(node, '/swagger/v1/servers.json', {}, MAX_NODE_TIMEOUT);
      const { servers } = await response?.json().catch(() => {}) ?? {};
      servers && this.#know([...this.#configured, this.#leader.address, ...servers.map(({ url }) => addressOf(url)).filter(address => address && isSafe(node, address))]);
    }
  }

  #know(addresses) {
    this.#nodes = [...new Set(addresses)].map(address => this.#nodes.find(node => node.address === address) ?? { address, backAt: 0 });
  }
}

class ReplicaCollection {
  constructor(store, name) {
    Object.assign(this, { store, name, path: `/v1/${checked(name)}` });
  }

  get = async (id, options) => (await this.#read(id, options)).document;
  put = async (id, document, options) => ({ id, value: document, version: await this.#write('PUT', checked(id), document, options) });
  add = (...given) => typeof given[0] === 'string' && given[1] ? this.put(given[0], given[1], { ...given[2], ifVersion: null }) : this.#addNew(...given);
  #addNew = (document, { idempotencyKey = createName(), ...options } = {}) => this.add(idempotencyKey, document, { ...options, idempotencyKey }); // a repetition has the same id
  patch = (id, patch, options) => this.#write('PATCH', checked(id), patch, options);
  putIndex = async (name, path, options) => void await this.#write('PUT', `_indexes/${checked(name)}`, { path }, options);
  changes = options => changesOf(this.store, this.path, options);
  delete = (id, options) => this.#write('DELETE', checked(id), undefined, options).then(() => true, async error => {
    if (error.statusCode !== 404 || (error.problem !== 'not-found' && await this.get(id))) { // the 404 may come from a proxy
      throw error;
    }

    return false;
  });

  /** JavaScript rounds long numbers, so only what has changed is written. */
  update(id, change, { timeout, signal } = {}) {
    return this.store.takeTurn(`${this.path}/${id}`, async timeLeft => {
      for (let minPosition; ;) {
        const { document, text } = await this.#read(id, { minPosition, toLeader: true, signal, timeout: timeLeft() });
        if (!document) {
          throw new ReplicaStoreError(`There is no document '${id}' in '${this.name}', so nothing was changed.`, { statusCode: 404 });
        }

        const copy = structuredClone(document.value);
        const value = JSON.parse(JSON.stringify(await change(copy) ?? copy));
        const patch = withoutRounded(differences(document.value, value), document.value, text);
        try {
          return { ...document, value, version: await this.patch(id, patch, { ifVersion: document.version, signal, timeout: timeLeft() }) };
        } catch (error) {
          if (error.statusCode !== 412 || error.outcome !== 'notApplied' || timeLeft() <= 0) {
            throw error;
          }

          minPosition = error.currentVersion; // a cache may still have the old version
        }
      }
    }, timeout);
  }

  list = (query, options) => this.#pages(withFilters(this.path, query), options);
  versions = (id, options) => this.#pages(`${this.path}/${checked(id)}/_versions`, options);

  async restore(at, query, { until, idempotencyKey = createName(), ...options } = {}) {
    const path = withQuery(withFilters(`${this.path}/_restore`, query), { '.at': at, '.until': until });
    const done = { restored: 0, changed: 0 };
    for (let cursor; cursor !== null;) {
      const { restored, changed, next } = await this.store.read(withQuery(path, { cursor }), { ...options, method: 'POST', headers: { 'Idempotency-Key': idempotencyKey } });
      [done.restored, done.changed, cursor] = [done.restored + restored, done.changed + changed, next];
    }

    return done;
  }

  async* #pages(path, options) {
    for (let cursor; cursor !== null;) {
      const { items, next } = await this.store.read(withQuery(path, { cursor }), options);
      yield* items.map(documentOf);
      cursor = next;
    }
  }

  /** Returns the document, and the text that contains it. If a proxy has removed headers, the document is read from a list. */
  async #read(id, options) {
    const response = await this.store.send(`${this.path}/${checked(id)}`, { ...options, isRefused: other => isRefusal(other) && other.status !== 404 });
    const [text, version, expiresAt] = [await response.text(), versionOf(response), response.headers.get('Replica-Expires')];
    const document = response.ok && version ? { id, value: JSON.parse(text), version, ...expiresAt && expiresAt !== 'never' && { expiresAt } } : null;
    if (document ? expiresAt : /"type":\s*"not-found"/.test(text)) {
      return { document, text };
    }

    const list = await this.store.send(withQuery(this.path, { '.id': `"${id}"` }), { ...options, isRefused: other => !document && isRefusal(other) });
    const all = await list.text(); // nodes of earlier releases refuse ids in filters, and have no documents that expire
    return list.ok ? { document: JSON.parse(all).items.map(documentOf)[0] ?? null, text: all } : { document, text };
  }

  async #write(method, path, document, { ifVersion, idempotencyKey, ...options } = {}) {
    const body = document && textOf(document);
    const type = method !== 'PATCH' ? 'json' : /^\s*\[/.test(body) ? 'json-patch+json' : 'merge-patch+json';
    const condition = ifVersion ? { 'If-Match': ifVersion === '*' ? '*' : `"${ifVersion}"` } : ifVersion === null && { 'If-None-Match': '*' };
    const headers = { ...body && { 'Content-Type': `application/${type}` }, ...condition, ...idempotencyKey && { 'Idempotency-Key': idempotencyKey } };
    const response = await this.store.send(`${this.path}/${path}`, { ...options, method, headers, body });
    return versionOf(response) ?? (response.status === 204 ? undefined : (await response.json()).version);
  }
}

class ReplicaBatch {
  constructor(store) {
    Object.assign(this, { store, operations: [] });
  }

  put = (collection, id, document, options) => this.#with({ op: 'put', collection, id }, options, `,"document":${textOf(document)}`);
  add = (collection, id, document, options) => this.put(collection, id, document, { ...options, ifVersion: null });
  patch = (collection, id, patch, options) => this.#with({ op: 'patch', collection, id }, options, `,"patch":${textOf(patch)}`);
  delete = (collection, id, options) => this.#with({ op: 'delete', collection, id }, options);
  check = (collection, id, version) => this.#with({ op: 'check', collection, id }, { ifVersion: version });

  async execute({ idempotencyKey, ...options } = {}) {
    const headers = { 'Content-Type': 'application/json', ...idempotencyKey && { 'Idempotency-Key': idempotencyKey } };
    return (await this.store.read('/v1/_batch', { ...options, method: 'POST', headers, body: `{"operations":[${this.operations}]}` })).position;
  }

  #with(operation, { ifVersion, expires } = {}, content = '') {
    const condition = ifVersion === null ? { ifNoneMatch: '*' } : { ifMatch: ifVersion };
    this.operations.push(`${JSON.stringify({ ...operation, collection: operation.collection.name, ...condition, expires }).slice(0, -1)}${content}}`);
    return this;
  }
}

async function* changesOf(store, path, { since, ...options } = {}) {
  since ??= await store.getPosition({ ...options, path });
  for (;;) {
    const query = withQuery(`${path}/_changes`, { since, include: 'document', limit: 1_000, wait: CHANGES_WAIT });
    const { events, next } = await store.read(query, { ...options, wait: CHANGES_WAIT, timeout: Infinity });
    for (const { position, changes } of events) {
      // Until the last change of a batch is processed, the position is the one before the batch.
      yield* changes.map(({ document, ...change }, i) => ({ ...change, value: document, position: i < changes.length - 1 ? since : position }));
      since = position;
    }

    since = next;
  }
}

/** Returns the JSON Patch (RFC 6902) that changes the old value into the new one. */
function differences(old, value, path = '') {
  const areAlike = [old, value].every(one => one && typeof one === 'object') && Array.isArray(old) === Array.isArray(value);
  if (isSame(old, value) || !areAlike) {
    return isSame(old, value) ? [] : [{ op: 'replace', path, value }];
  }

  const [patch, at] = [[], name => `${path}/${String(name).replace(/~/g, '~0').replace(/\//g, '~1')}`];
  const rest = structuredClone(old);
  for (let i = 0; Array.isArray(rest) && rest.length !== value.length;) { // adds or removes elements at the first difference
    if (isSame(rest[i], value[i])) {
      i++;
    } else {
      const added = rest.length < value.length ? [value[i]] : [];
      patch.push(added.length ? { op: 'add', path: at(i), value: value[i] } : { op: 'remove', path: at(i) });
      rest.splice(i, 1 - added.length, ...added);
    }
  }

  patch.push(...Object.keys({ ...rest, ...value }).flatMap(name => !Object.hasOwn(value, name) ? { op: 'remove', path: at(name) }
    : Object.hasOwn(rest, name) ? differences(rest[name], value[name], at(name)) : { op: 'add', path: at(name), value: value[name] }));
  return patch.length > 1_000 ? [{ op: 'replace', path, value }] : patch; // nodes refuse longer ones
}

/** Returns the patch as JSON. Refuses numbers that were rounded when the document was parsed. */
const withoutRounded = (patch, document, text) => JSON.stringify(patch, (_, value) =>
  typeof value === 'number' && /^-?\d{16,}$/.test(value) && !text.includes(value) && JSON.stringify(document).includes(value)
    ? refuse(`JavaScript has rounded a number of the document to ${value}, which this change would write. Use patch() for it, with a text.`) : value);

const refuse = message => { throw new TypeError(message); };
const isSame = (one, other) => JSON.stringify(one) === JSON.stringify(other);
const isBefore = (one = '', other = '') => one.localeCompare(other, 'en', { numeric: true }) < 0; // positions: 2.9 is before 2.10
const isRefusal = response => !response.ok || /^text\/html/i.test(response.headers.get('Content-Type')); // HTML comes from a proxy: a login page, for example
const isSafe = (node, url) => url.startsWith('https:') || (url.startsWith('http:') && node.address.startsWith('http:')); // never from https to http
const addressOf = text => /^https?:\/\/./i.test(text.trim()) && URL.canParse(text) ? new URL(text).href.replace(/\/*([?#].*)?$/s, '') : undefined;
const textOf = document => typeof document === 'string' ? document : JSON.stringify(document); // text is sent unchanged: it may contain longer numbers
const documentOf = ({ document, ...item }) => ({ ...item, value: document });
const versionOf = response => /^(?:W\/)?"(\d+\.\d+)(?:-[^"]*)?"$/.exec(response.headers.get('ETag'))?.[1]; // W/"7.1" or "7.1-gzip" if it was compressed
const createName = () => `${Date.now().toString(16)}-${crypto.getRandomValues(new Uint32Array(3)).join('-')}`; // begins with the time, because similar ids are found faster
const checked = name => /^(\.{0,2}|_[a-z]*)$/.test(name) // these lead to other routes
  ? refuse(`'${name}' is no name for a document or a collection: these are not '.' or '..', or '_' with nothing but lower-case letters after it.`) : encodeURIComponent(name);

const withFilters = (path, query) => typeof query === 'string' ? `${path}?${query.replace(/^\?/, '')}` : withQuery(path, query);

function withQuery(path, parameters = {}) {
  const [route, text] = path.split(/\?(.*)/s);
  const query = new URLSearchParams(text);
  const more = Object.entries(parameters).filter(([name, value]) => value !== undefined && !query.has(name));
  more.forEach(([name, value]) => query.append(name, value instanceof Date ? value.toISOString() : value));
  return String(query) ? `${route}?${query}` : route;
}
