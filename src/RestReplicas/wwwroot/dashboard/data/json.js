// Formats JSON without changing its values: numbers keep their digits, and strings their escapes.

import { make, visible } from '../shared/dom.js';

const TOKEN = /[{}[\],:]|[^\s{}[\],:"]+|"/g;
const SHORT = 72; // the maximum length of an array that stays on one line
const MAX_COLOURED = 200_000; // characters; more elements would make the page slow

/** Removes the white space between tokens. */
export const compact = text => tokensOf(text).join('');

/** Splits JSON into its tokens, without changing them. */
function tokensOf(text) {
  const tokens = [];
  TOKEN.lastIndex = 0;
  for (let match; (match = TOKEN.exec(text)) !== null;) {
    if (match[0] === '"') { // a regular expression for strings would need too much stack for long ones
      while (TOKEN.lastIndex < text.length && text[TOKEN.lastIndex] !== '"') {
        TOKEN.lastIndex += text[TOKEN.lastIndex] === '\\' ? 2 : 1;
      }

      TOKEN.lastIndex++;
    }

    tokens.push(text.slice(match.index, TOKEN.lastIndex));
  }

  return tokens;
}

/** Puts every member on a line of its own. */
export function indent(text) {
  const tokens = tokensOf(text);
  const parts = [];
  let line = '\n';
  for (let i = 0; i < tokens.length; i++) {
    const token = tokens[i];
    if (token === '{' || token === '[') {
      const end = endOfShort(tokens, i);
      if (end) {
        parts.push(tokens.slice(i, end + 1).map(part => part === ',' ? ', ' : part).join(''));
        i = end;
      } else {
        line += '  ';
        parts.push(token, line);
      }
    } else if (token === '}' || token === ']') {
      line = line.slice(0, -2) || '\n';
      parts.push(line, token);
    } else {
      parts.push(token, token === ':' ? ' ' : token === ',' ? line : '');
    }
  }

  return parts.join('');
}

/** Returns the end of an empty object, or of a short array of plain values. They stay on one line. */
function endOfShort(tokens, start) {
  const close = tokens[start] === '[' ? ']' : '}';
  let length = 0;
  for (let i = start + 1; i < tokens.length && length < SHORT; i++) {
    if (tokens[i] === close) {
      return i;
    }

    if (close === '}' || tokens[i] === '{' || tokens[i] === '[') {
      return undefined;
    }

    length += tokens[i].length;
  }

  return undefined;
}

/** Parses JSON. If the browser supports it, numbers that JavaScript would round keep all their digits. */
export const parse = text => JSON.parse(text, (_, value, context) =>
  typeof value === 'number' && context?.source && String(value) !== context.source && JSON.rawJSON ? JSON.rawJSON(context.source) : value);

/** Returns the text as DOM nodes, with a class for each kind of token, and without unnecessary escapes. */
export function coloured(text) {
  if (text.length > MAX_COLOURED) {
    return [visible(text)];
  }

  const nodes = [];
  let end = 0;
  const tokens = tokensOf(text);
  tokens.forEach((token, i) => {
    const kind = token[0] === '"' ? tokens[i + 1] === ':' ? 'name' : 'string' : /[\d-]/.test(token[0]) ? 'number' : /[a-z]/.test(token[0]) ? 'literal' : undefined;
    if (kind) {
      const start = text.indexOf(token, end);
      nodes.push(text.slice(end, start), make('span', { class: kind }, token.includes('\\u') ? JSON.stringify(JSON.parse(token)) : token));
      end = start + token.length;
    }
  });

  return [...nodes, text.slice(end)];
}
