// What the tests run against. Node.js reads environment variables; a page gets the same names from JavaScriptSuite.cs.

/** @type {Record<string, string | undefined>} */
const variables = globalThis.process?.env ?? Object(globalThis).environment;

const PACKAGE = new URL('../../../../src/RestReplicas.JavaScript/', import.meta.url);

/**
 * @param {string} module a file of the client's package, or a URL
 * @returns {Promise<typeof import('restreplicas')>}
 */
export function loadClient(module) {
  return import(new URL(module, PACKAGE).href);
}

/** The client under test. With CLIENT=node.js, it is the one on node:http. */
export const client = await loadClient(variables.CLIENT ?? 'restreplicas.js');

/** The addresses of a running cluster, separated by commas. */
export const NODES = variables.NODES;

export const SEED = Number(variables.SEED ?? 1);
