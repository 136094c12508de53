// What a validator does in the program, but its JSON Schema does not do in the cluster.

/** The most fields or patterns that a hint names. */
const MAX_NAMED_IN_HINT = 5;

/**
 * Returns a hint if required fields have defaults.
 * @param {Iterable<any>} parts all values in a JSON Schema
 */
export function defaultsHint(parts) {
  const names = [...parts].flatMap(part => {
    const required = Array.isArray(part?.required) ? part.required : [];
    return required.filter((/** @type {string} */ name) => part.properties?.[name]?.default !== undefined);
  });
  if (names.length === 0) {
    return undefined;
  }

  return `The schema requires fields that have a default: ${listForHint(names)}. Nodes fill in no defaults, so a `
    + 'stored document without such a field cannot be changed until it gets one. Set all its missing fields in one '
    + 'update, or make them optional.';
}

/**
 * Returns a hint if patterns have flags that change their matches.
 * @param {any[]} schemas all parts of a validator of Zod 4
 */
export function flagsHint(schemas) {
  const patterns = schemas
    .flatMap(schema => [schema, ...schema?._zod?.def?.checks ?? []])
    .map(check => check?._zod?.def?.pattern)
    .filter(pattern => /[ims]/.test(pattern?.flags ?? ''));
  if (patterns.length === 0) {
    return undefined;
  }

  return `JSON Schema has no flags, so nodes may refuse values that match ${listForHint(patterns.map(String))}. `
    + 'Write each pattern without flags, such as /[A-Za-z]/ for /[a-z]/i.';
}

/** @param {string[]} names */
function listForHint(names) {
  const distinct = [...new Set(names)];
  const listed = distinct.slice(0, MAX_NAMED_IN_HINT).join(', ');
  return distinct.length > MAX_NAMED_IN_HINT ? `${listed}, and others` : listed;
}
