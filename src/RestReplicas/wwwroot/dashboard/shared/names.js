// The names of collections and documents, and the URLs that contain names.

/** The rules for names, as patterns for inputs. */
export const COLLECTION = '[A-Za-z][\\w\\-]{0,63}';
export const ID = "(?!(\\.{1,2}|_[a-z]*)$)[\\w\\-.~@:\\|+=']{1,128}";

const RULES = [COLLECTION, ID].map(rule => new RegExp(`^${rule}$`));

/** Fills names into a URL, as in encoded`/v1/${collection}/${id}`. Each stays one segment, whatever is in it. */
export const encoded = ({ raw }, ...names) => String.raw({ raw }, ...names.map(encodeURIComponent));

/**
 * Returns the names in a link: none, a collection, or a collection and a document. Returns undefined for invalid names, because anybody may have
 * written the link, and a request with such names could go to another URL.
 */
export function namesIn(segments) {
  try {
    const names = segments.filter(Boolean).map(decodeURIComponent);
    return names.every((name, i) => RULES[i]?.test(name)) ? names : undefined;
  } catch { // a % that encodes nothing
    return undefined;
  }
}
