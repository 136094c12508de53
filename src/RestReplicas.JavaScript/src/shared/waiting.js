/** setTimeout fires immediately for longer times. */
const LONGEST_TIMER = 2 ** 31 - 1;

/**
 * The calls that wait on each signal. They share one listener, because Node.js warns of more than ten.
 * @type {WeakMap<AbortSignal, { callbacks: Set<() => void>, listener: () => void }>}
 */
const abortWatches = new WeakMap();

/**
 * @param {() => void} callback
 * @param {number} milliseconds may be Infinity
 */
export function startTimer(callback, milliseconds) {
  return setTimeout(callback, Math.min(Math.ceil(Math.max(milliseconds, 0)), LONGEST_TIMER));
}

/**
 * Calls back when the signal aborts, unless it has aborted already. Returns a function that ends the watch.
 * @param {AbortSignal} signal
 * @param {() => void} callback
 * @returns {() => void}
 */
export function onAbort(signal, callback) {
  const { callbacks, listener } = abortWatches.get(signal) ?? createWatch(signal);
  if (callbacks.size === 0) {
    signal.addEventListener('abort', listener);
  }

  callbacks.add(callback);
  return () => {
    if (callbacks.delete(callback) && callbacks.size === 0) {
      signal.removeEventListener('abort', listener);
    }
  };
}

/** @param {AbortSignal} signal */
function createWatch(signal) {
  /** @type {Set<() => void>} */
  const callbacks = new Set();
  const watch = { callbacks, listener: () => callbacks.forEach(callback => callback()) };
  abortWatches.set(signal, watch);
  return watch;
}

/**
 * Waits until the time is over, the signal aborts, or the promise is fulfilled. It never fails.
 * @param {number} milliseconds
 * @param {AbortSignal} [signal]
 * @param {Promise<void>} [earlier]
 * @returns {Promise<void>}
 */
export function pause(milliseconds, signal, earlier) {
  if (signal?.aborted) {
    return Promise.resolve();
  }

  return new Promise(resolve => {
    const timer = startTimer(end, milliseconds);
    const stopWatching = signal && onAbort(signal, end);
    earlier?.then(end);

    function end() {
      clearTimeout(timer);
      stopWatching?.();
      resolve();
    }
  });
}

/** The end of the time that a call may take. */
export class Deadline {
  #at;

  /** @param {number} milliseconds from now; may be Infinity */
  constructor(milliseconds) {
    this.#at = performance.now() + milliseconds;
  }

  /** The remaining milliseconds; negative when the time is over. */
  get left() {
    return this.#at - performance.now();
  }
}
