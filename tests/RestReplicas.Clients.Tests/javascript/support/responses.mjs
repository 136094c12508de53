// Responses for stubbed stores.

export const DOCUMENT_HEADERS = { ETag: '"1.1"', 'Replica-Expires': 'never' };

/**
 * @param {number} status
 * @param {string | null} body
 * @param {Record<string, string | undefined>} [headers] those that are undefined are left out
 */
export function raw(status, body, headers = {}) {
  const response = new Response(body, { status, headers: { 'Content-Type': 'application/json' } });
  for (const [name, value] of Object.entries(headers)) {
    if (value !== undefined) {
      response.headers.set(name, value);
    }
  }

  return response;
}

/**
 * @param {number} status
 * @param {unknown} body
 * @param {Record<string, string | undefined>} [headers]
 */
export function json(status, body, headers) {
  return raw(status, JSON.stringify(body), headers);
}

/** The response to a write of the document 'a'. */
export function written() {
  return json(200, { id: 'a', version: '1.2' }, { ETag: '"1.2"', 'Replica-Position': '1.2' });
}

/** A refusal that does not go through the log, and so says nothing about earlier attempts. */
export function forbidden() {
  return json(403, { type: 'key-refused', detail: 'No.', outcome: 'none' });
}

/**
 * An element of a list.
 * @param {string} id
 */
export function item(id) {
  return { id, version: '1.1', document: {} };
}
