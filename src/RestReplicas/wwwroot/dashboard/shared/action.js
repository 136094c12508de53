// @ts-check
// Something that the user does once, however often its requests have to be sent.

/** The status codes below 500 with which a node has not looked at a write. */
const POSTPONED = [401, 408, 429];

/** @param {number} bytes */
const randomHex = bytes => Array.from(crypto.getRandomValues(new Uint8Array(bytes)), hexOf).join('');

/** @param {number} byte */
const hexOf = byte => byte.toString(16).padStart(2, '0');

/** Returns an id as nodes generate it: a UUID of version 7 (RFC 9562). */
export function generateId() {
  const time = Date.now().toString(16).padStart(12, '0');
  const random = randomHex(9);
  const variant = '89ab'[crypto.getRandomValues(new Uint8Array(1))[0] % 4];
  const middle = `7${random.slice(0, 3)}-${variant}${random.slice(3, 6)}`;
  return `${time.slice(0, 8)}-${time.slice(8)}-${middle}-${random.slice(6)}`;
}

/**
 * Whether a write with this response may have been stored, or may succeed later.
 * @param {number} status
 */
export const isUnsettled = status => status >= 500 || POSTPONED.includes(status);

/** Keeps the idempotency key of each write until its outcome is known. A node then repeats its response. */
export class Action {
  /** @type {Map<string, string>} */
  #keys = new Map();

  /**
   * @param {unknown[]} request all that makes two requests the same
   * @param {(key: string) => Promise<Response>} send
   */
  async send(request, send) {
    const name = JSON.stringify(request);
    const key = this.#keys.get(name) ?? generateId();
    this.#keys.set(name, key);
    const response = await send(key);
    if (!isUnsettled(response.status)) {
      this.#keys.delete(name);
    }

    return response;
  }
}
