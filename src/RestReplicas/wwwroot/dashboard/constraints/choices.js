// @ts-check
// Closed lists of values (enum). Only the user knows whether a list is complete, so none is ever proposed.

import { isObject } from '../data/fields.js';
import { withMember, withoutMember } from '../data/spans.js';
import { typeOf } from './schemas.js';

/** @import { Property } from './schemas.js' */

const MAX_CHOICES = 12;

export class ClosedLists {
  #documents;

  /**
   * The lists that the user has removed, by their fields. A second click brings back values that no document has.
   * @type {Map<string, unknown[]>}
   */
  #removed = new Map();

  /** @param {Record<string, unknown>[]} documents a sample of the collection */
  constructor(documents) {
    this.#documents = documents;
  }

  /**
   * Returns the values to which a field is limited, or could be; undefined if a click cannot change that.
   * @param {Property} property
   * @returns {unknown[] | undefined}
   */
  valuesFor(property) {
    const own = property.root.properties?.[property.name];
    if (!isObject(own)) {
      return undefined;
    }

    if ('enum' in property.schema) {
      return Array.isArray(own.enum) ? own.enum : undefined; // other fields may share a list behind a reference
    }

    return this.#removed.get(property.name) ?? this.#storedValues(property);
  }

  /**
   * Returns the schema with or without the list of a field.
   * @param {string} text of the schema
   * @param {Property} property
   * @param {boolean} isClosed
   */
  toggle(text, property, isClosed) {
    const names = ['properties', property.name, 'enum'];
    if (isClosed) {
      return withMember(text, names, JSON.stringify(this.valuesFor(property)));
    }

    this.#removed.set(property.name, property.schema.enum);
    return withoutMember(text, names);
  }

  /** @param {Property} property */
  #storedValues({ name, schema, isNullable }) {
    const strings = this.#documents.map(document => document[name]).filter(value => typeof value === 'string');
    const values = [...new Set(strings)].sort();
    const areFew = values.length <= MAX_CHOICES && values.length < strings.length;
    if (typeOf(schema) !== 'string' || schema.format || !areFew) {
      return undefined;
    }

    return isNullable ? [...values, null] : values;
  }
}
