import { documentText } from '../arguments/json.js';
import { isReadResult } from '../arguments/values.js';
import { writeRequest, writtenVersion } from '../documents/writing.js';
import { sendUnlessMissing } from './missing.js';
import { defaultsHint, flagsHint } from './schema-hints.js';

/** @import { Connection } from '../cluster/connection.js' */
/** @import { Options } from '../types.js' */

const CONVERSION_ADVICE = 'Convert it to JSON Schema first: with z.toJSONSchema(schema) for Zod 4, '
  + 'or with the package zod-to-json-schema for Zod 3.';

/**
 * Returns a schema as JSON text, with hints about what nodes will do differently.
 * @param {unknown} schema
 */
export function prepareSchema(schema) {
  if (isReadResult(schema)) {
    throw new TypeError("The schema is a result of getSchema, which would allow any document. Pass its 'value'.");
  }

  const { converted, hint } = isValidator(schema) ? convertValidator(schema) : { converted: schema };
  if (partsOfSchema(converted).some(isValidator)) {
    throw new TypeError(
      'The schema contains a validator of a library, which a node would not understand. '
      + 'Pass one validator for the whole document, or the result of z.toJSONSchema(schema).');
  }

  const text = documentText(converted, 'The schema');
  return { text, hints: [defaultsHint(partsOfSchema(JSON.parse(text))), hint] };
}

/**
 * Whether a value is a schema of Zod or a similar library. As JSON, its internals would allow any document.
 * @param {unknown} value
 */
function isValidator(value) {
  const candidate = Object(value);

  // The result of z.toJSONSchema has a hidden ~standard, but is JSON Schema already, perhaps with the program's edits.
  if (Object.getPrototypeOf(candidate) === Object.prototype) {
    return Object.prototype.propertyIsEnumerable.call(candidate, '~standard');
  }

  return '~standard' in candidate || typeof candidate.safeParse === 'function';
}

/**
 * Returns a schema and all values in it, except those inside validators.
 * @param {unknown} schema
 */
function partsOfSchema(schema) {
  const parts = new Set([schema]);
  for (const part of parts) { // also visits what is added meanwhile
    if (typeof part === 'object' && part !== null && !isValidator(part)) {
      Object.values(part).forEach(inner => parts.add(inner));
    }
  }

  return [...parts];
}

/**
 * Converts by Standard JSON Schema. Documents are what the validator returns, so its output is described.
 * @param {any} validator
 */
function convertValidator(validator) {
  const converter = validator['~standard']?.jsonSchema;
  if (typeof converter?.output !== 'function') {
    throw new TypeError(`The schema is a validator that does not offer Standard JSON Schema. ${CONVERSION_ADVICE}`);
  }

  /** @type {unknown[]} */
  const zodParts = [];
  const override = (/** @type {{ zodSchema: unknown }} */ { zodSchema }) => zodParts.push(zodSchema);
  const forZod = validator['~standard'].vendor === 'zod' && { libraryOptions: { override } };
  try {
    const converted = converter.output({ target: 'draft-2020-12', ...forZod });
    return { converted, hint: flagsHint(zodParts) };
  } catch (cause) {
    const message = `The schema cannot be converted to JSON Schema (${Object(cause).message}). `
      + 'Describe the document as it is stored, such as a time with z.iso.datetime(), '
      + 'or pass z.toJSONSchema(schema, options).';
    throw new TypeError(message, { cause });
  }
}

/**
 * @param {Connection} connection
 * @param {string} path the schema's
 * @param {Options} options
 */
export async function readSchema(connection, path, options) {
  const reply = await sendUnlessMissing(connection, { method: 'GET', path, options });
  return reply && { value: reply.json(), version: reply.version };
}

/**
 * @param {Connection} connection
 * @param {string} path the schema's
 * @param {ReturnType<typeof prepareSchema>} schema
 * @param {Options} options
 */
export async function writeSchema(connection, path, { text, hints }, options) {
  const reply = await connection.send(writeRequest('PUT', path, text, options));
  const hint = connection.reportHint({ hint: [reply.json()?.hint, ...hints].filter(Boolean).join(' ') });
  return { version: writtenVersion(reply), ...hint && { hint } };
}
