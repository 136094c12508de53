/** @import { StoreRequest } from '../types.js' */

/** The options that are parameters of the same name. */
const PARAMETER_OPTIONS = /** @type {const} */ (['maxStaleness', '.at', 'acks', 'expires']);

/** Nodes refuse to wait for more milliseconds. */
export const MAX_NODE_WAIT = 60_000;

/** A node answers after this share of an attempt's time, even if it waits for others. So a silent one has failed. */
export const NODE_SHARE = 0.8;

/** The routes that only read, although they take a POST. */
const READING_POSTS = /^\/v1\/[^/?]+\/_(find|summary|validate)(\?|$)/i;

/** @param {StoreRequest} request */
export function isWriteRequest(request) {
  return !isReadRequest(request) && request.method !== 'OPTIONS' && !request.readsFromLeader;
}

/** @param {StoreRequest} request */
function isReadRequest({ method, path }) {
  return method === 'GET' || method === 'HEAD' || (method === 'POST' && READING_POSTS.test(path));
}

/**
 * Whether a request reads documents, and leaves their freshness to the store.
 * @param {StoreRequest} request
 */
export function isSessionRead(request) {
  const { path, options } = request;
  const statesFreshness = (consistencyParameter(request) ?? options.maxStaleness ?? options.minPosition) !== undefined;
  return isReadRequest(request)
    && !statesFreshness
    && /^\/v1(?!\w)/.test(path)
    && !/\/_changes(\?|$)|[?&]minPosition=/.test(path);
}

/**
 * Whether a request reads documents, and neither its options nor its path name a freshness or a time.
 * @param {StoreRequest} request
 */
export function lacksFreshness(request) {
  const isNamedInPath = ['consistency', 'maxStaleness', '.at'].some(name => hasParameter(request.path, name));
  return isSessionRead(request) && !isNamedInPath;
}

/**
 * Nodes do not know 'session': the client keeps that promise.
 * @param {StoreRequest} request
 */
function consistencyParameter({ options: { consistency } }) {
  return consistency === 'session' ? undefined : consistency;
}

/**
 * Returns the path with the parameters of one attempt.
 * @param {StoreRequest} request
 * @param {number} timeout how long the node may work or wait, in milliseconds
 * @param {string | undefined} sessionPosition
 */
export function pathOfAttempt(request, timeout, sessionPosition) {
  const { options } = request;
  let path = withDefault(request.path, 'consistency', consistencyParameter(request));
  for (const name of PARAMETER_OPTIONS) {
    path = withDefault(path, name, options[name]);
  }

  path = withDefault(path, 'minPosition', sessionPosition ?? options.minPosition);
  const mayWait = path !== request.path || request.isQuery || isWriteRequest(request);
  return mayWait ? withDefault(path, 'timeout', Math.ceil(Math.min(timeout, MAX_NODE_WAIT))) : path;
}

/**
 * Appends a parameter, unless the path has one of that name.
 * @param {string} path
 * @param {string} name
 * @param {string | number | undefined} value
 */
function withDefault(path, name, value) {
  if (value === undefined || hasParameter(path, name)) {
    return path;
  }

  return `${path}${path.includes('?') ? '&' : '?'}${name}=${encodeURIComponent(value)}`;
}

/**
 * @param {string} path
 * @param {string} name
 */
export function hasParameter(path, name) {
  return path.includes(`?${name}=`) || path.includes(`&${name}=`);
}
