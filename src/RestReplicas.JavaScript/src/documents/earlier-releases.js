// Nodes of earlier releases refuse what they do not know, with advice that does not help a user of this client.

/** @import { Parameter, Problem } from '../types.js' */

const NEWER_PARAMETERS = ['update', '.offset', '.omit', '.sort', '.limit'];

/**
 * Explains the refusal of a query in a body. Earlier releases lack these routes, except _restore, whose time they look
 * for in the URL.
 * @param {Parameter[]} parameters
 * @param {Problem} problem
 */
export function explainBodyRefusal(parameters, problem) {
  const ignoresBody = problem.detail?.includes('Give a time before the mistake');
  if (problem.type === 'method-not-allowed' || ignoresBody || lacksField(problem)) {
    return upgradeAdvice(newerFeature(parameters) ?? 'where()');
  }

  return explainPathRefusal(parameters, problem);
}

/**
 * Earlier releases take a newer parameter or period for a misspelt path. The query may really have such a path, too.
 * @param {Parameter[]} parameters
 * @param {Problem} problem
 */
export function explainPathRefusal(parameters, { detail = '' }) {
  const feature = newerFeature(parameters);
  if (!feature || !/^(A path that begins with a dot|An element of an array is written)/.test(detail)) {
    return undefined;
  }

  return `${detail} If your paths are right, the node's release does not know ${feature}. Upgrade all nodes first.`;
}

/**
 * @param {string[]} operations JSON texts
 * @param {Problem} problem
 */
export function explainBatchRefusal(operations, problem) {
  const lacksUpdates = lacksField(problem) && /^'patch'(?!.*\bupdate\b)/.test(problem.detail ?? '');
  return lacksUpdates && operations.some(text => 'update' in JSON.parse(text)) ? upgradeAdvice('modify()') : undefined;
}

/** @param {Problem} problem */
function lacksField({ detail }) {
  return detail?.includes('takes only these');
}

/** @param {Parameter[]} parameters */
function newerFeature(parameters) {
  for (const [name, value] of parameters) {
    if (NEWER_PARAMETERS.includes(name)) {
      return name === 'update' ? 'modify()' : `the option '${name.slice(1)}'`;
    }

    if (name === 'group' && /\[(week|hour)\]/.test(value)) {
      return 'weeks and hours';
    }
  }

  return undefined;
}

/** @param {string} feature */
function upgradeAdvice(feature) {
  return `A node of an earlier release has refused the request, because it does not know ${feature}. `
    + 'Upgrade all nodes first.';
}
