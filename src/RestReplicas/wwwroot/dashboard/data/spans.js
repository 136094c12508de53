// @ts-check
// Finds and replaces values in the text of valid JSON. The rest of the text stays as it is, to the digits of numbers.

/**
 * Where a value is in a text.
 * @typedef {object} Span
 * @property {number} start
 * @property {number} end
 * @property {number} nameStart where the member begins; the same as start for other values
 * @property {Map<string, Span>} children by name, or by index in an array
 */

const BETWEEN_VALUES = /[\s,:]*/y;
const LITERAL = /[^\s,\]}]+/y;

/** @param {string} text */
export function isJson(text) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/**
 * Returns the position after what the pattern matches.
 * @param {RegExp} pattern
 * @param {string} text
 * @param {number} position
 */
function skip(pattern, text, position) {
  pattern.lastIndex = position;
  return pattern.test(text) ? pattern.lastIndex : position;
}

/**
 * @param {string} text
 * @param {number} start of a string
 */
function endOfString(text, start) {
  let position = start + 1;
  while (text[position] !== '"') {
    position += text[position] === '\\' ? 2 : 1;
  }

  return position + 1;
}

/**
 * Returns the span of the first value at or after a position.
 * @param {string} text
 * @param {number} [from]
 * @returns {Span}
 */
export function readSpan(text, from = 0) {
  const start = skip(BETWEEN_VALUES, text, from);
  /** @type {Map<string, Span>} */
  const children = new Map();
  if (!'{['.includes(text[start])) {
    const end = text[start] === '"' ? endOfString(text, start) : skip(LITERAL, text, start);
    return { start, end, nameStart: start, children };
  }

  const hasNames = text[start] === '{';
  let position = skip(BETWEEN_VALUES, text, start + 1);
  while (!'}]'.includes(text[position])) {
    const nameEnd = hasNames ? endOfString(text, position) : position;
    const name = hasNames ? JSON.parse(text.slice(position, nameEnd)) : String(children.size);
    const child = { ...readSpan(text, nameEnd), nameStart: position };
    children.set(name, child);
    position = skip(BETWEEN_VALUES, text, child.end);
  }

  return { start, end: position + 1, nameStart: start, children };
}

/**
 * @param {Span} root
 * @param {string[]} names
 */
export function spanAt(root, names) {
  /** @type {Span | undefined} */
  let span = root;
  for (const name of names) {
    span = span?.children.get(name);
  }

  return span;
}

/**
 * Sets a member, and creates the objects that lead to it.
 * @param {string} text
 * @param {string[]} names
 * @param {string} json
 * @returns {string}
 */
export function withMember(text, names, json) {
  const root = readSpan(text);
  const span = spanAt(root, names);
  if (span) {
    return text.slice(0, span.start) + json + text.slice(span.end);
  }

  const parentNames = names.slice(0, -1);
  const parent = spanAt(root, parentNames);
  if (!parent || text[parent.start] !== '{') {
    return withMember(withMember(text, parentNames, '{}'), names, json);
  }

  const line = `\n${'  '.repeat(parentNames.length)}`;
  const member = `${line}  ${JSON.stringify(names.at(-1))}: ${json}`;
  const last = [...parent.children.values()].at(-1);
  return last
    ? `${text.slice(0, last.end)},${member}${text.slice(last.end)}`
    : `${text.slice(0, parent.start)}{${member}${line}}${text.slice(parent.end)}`;
}

/**
 * Sets a field if its object exists, and lacks it.
 * @param {string} text
 * @param {string[]} names
 * @param {string} json
 */
export function withDefault(text, names, json) {
  const root = readSpan(text);
  const parent = spanAt(root, names.slice(0, -1));
  return parent && text[parent.start] === '{' && !spanAt(root, names) ? withMember(text, names, json) : text;
}

/**
 * Appends an element to an array, which is created if it is missing.
 * @param {string} text
 * @param {string[]} names that lead to the array
 * @param {string} json
 */
export function withElement(text, names, json) {
  const last = [...spanAt(readSpan(text), names)?.children.values() ?? []].at(-1);
  return last
    ? `${text.slice(0, last.end)},\n${'  '.repeat(names.length + 1)}${json}${text.slice(last.end)}`
    : withMember(text, names, `[${json}]`);
}

/**
 * Removes a field or an element, if there is one.
 * @param {string} text
 * @param {string[]} names
 */
export function withoutMember(text, names) {
  const root = readSpan(text);
  const span = spanAt(root, names);
  const parent = spanAt(root, names.slice(0, -1));
  if (!span || !parent) {
    return text;
  }

  const siblings = [...parent.children.values()];
  const index = siblings.indexOf(span);
  if (index > 0) {
    return text.slice(0, siblings[index - 1].end) + text.slice(span.end);
  }

  return siblings.length > 1
    ? text.slice(0, span.nameStart) + text.slice(siblings[1].nameStart)
    : text.slice(0, parent.start + 1) + text.slice(parent.end - 1);
}
