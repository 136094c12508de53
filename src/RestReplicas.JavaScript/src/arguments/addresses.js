import { invalid } from './values.js';

const ADDRESS_ADVICE = 'The address of a node looks like http://n1:8081; separate several with commas.';

/**
 * Returns the addresses that a program has given.
 * @param {unknown} nodes
 */
export function checkAddresses(nodes) {
  const parts = [nodes].flat().map(part => part instanceof URL ? part.href : part);
  if (parts.some(part => typeof part === 'string' && part.includes('@'))) {
    throw new TypeError(`An address takes no user and no password. Pass an API key as apiKey. ${ADDRESS_ADVICE}`);
  }

  if (!parts.every(part => typeof part === 'string')) {
    throw invalid('The list of nodes', nodes, ADDRESS_ADVICE);
  }

  const texts = parts.flatMap(part => part.split(',')).filter(text => text.trim());
  if (texts.length === 0) {
    throw invalid('The list of nodes', nodes, ADDRESS_ADVICE);
  }

  return texts.map(text => {
    const address = addressOf(text);
    if (address === undefined) {
      throw invalid('An address', text, ADDRESS_ADVICE);
    }

    return address;
  });
}

/**
 * Returns an address without a slash at its end; undefined if the text is no address of HTTP.
 * @param {string} text
 */
export function addressOf(text) {
  const url = /^https?:\/\/./i.test(text.trim()) ? parseUrl(text) : undefined;
  return url?.href.replace(/\/*([?#].*)?$/s, '');
}

/**
 * @param {string} text
 * @param {string} [base]
 */
export function parseUrl(text, base) {
  try {
    return base === undefined ? new URL(text) : new URL(text, base);
  } catch {
    return undefined;
  }
}

/**
 * Whether a request for one address may go to another one: never from https to http, where its key would be readable.
 * @param {string} from
 * @param {string} to
 */
export function isSafeDetour(from, to) {
  return to.startsWith('https:') || (to.startsWith('http:') && from.startsWith('http:'));
}
