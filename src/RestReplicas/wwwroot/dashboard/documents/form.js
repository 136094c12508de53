// @ts-check
// A form for the fields of a document. The JSON beside it is the document: fields change its text.

import { compact } from '../data/json.js';
import { isJson, readSpan, spanAt, withDefault, withElement, withMember, withoutMember } from '../data/spans.js';
import { describeDocument } from '../constraints/proposal.js';
import { itemsOf, labelOf, propertiesOf } from '../constraints/schemas.js';
import { make, replace, visible } from '../shared/dom.js';
import { controlFor, looksEmpty } from './controls.js';
import { linesTable, withoutEmptyRows } from './lines.js';

/** @import { Span } from '../data/spans.js' */
/** @import { Property, Schema } from '../constraints/schemas.js' */
/** @import { Control } from './controls.js' */
/** @import { Mistake } from './mistakes.js' */

/**
 * @typedef {object} Field
 * @property {string[]} names
 * @property {Control['control']} control
 * @property {HTMLElement} error
 * @property {string} [fallback] the JSON to save if the user leaves a required field of a new object empty
 */

/** Deeper objects are edited as JSON. A schema may refer to itself. */
const MAX_DEPTH = 3;
const MAX_FIELDS = 500;

export class Form {
  #schema;
  #hasOwnSchema;
  #others;
  #edit;
  #fieldset = make('fieldset', { class: 'form' });
  #note = make('p', { class: 'news', hidden: true }, 'The form is locked until the JSON is a valid object again.');
  element = make('div', {}, this.#note, this.#fieldset);

  /** @type {Field[]} */
  #fields = [];
  /** The document's text when the fields were made. */
  #shown = '{}';

  /** The text as it was stored, or as the user has last typed it. */
  #origin = '{}';

  /**
   * The change of each edited field. All are applied to the shown text again, so a retyped field keeps its place.
   * @type {Map<Field, (text: string) => string>}
   */
  #changes = new Map();

  /**
   * The number of rows that the user has added to each array, by the JSON of the array's names.
   * @type {Map<string, number>}
   */
  #added = new Map();

  /**
   * The keys of the arrays that the schema requires.
   * @type {Set<string>}
   */
  #required = new Set();

  /**
   * @param {Schema | undefined} schema without one, the form has the fields that the document has
   * @param {Record<string, unknown>[]} others documents of the same collection
   * @param {(change: (text: string) => string) => string} edit changes the text of the document, and returns it
   */
  constructor(schema, others, edit) {
    this.#schema = schema ?? {};
    this.#hasOwnSchema = schema !== undefined;
    this.#others = others;
    this.#edit = edit;
  }

  /** @param {string} text of the document */
  show(text) {
    const isObject = isJson(text) && text.trimStart().startsWith('{');
    this.#fieldset.disabled = !isObject;
    this.#note.hidden = isObject;
    if (isObject) {
      this.#schema = this.#hasOwnSchema ? this.#schema : describeDocument(JSON.parse(text), this.#others);
      this.#origin = text;
      this.#added.clear();
      this.#render(text);
    }
  }

  /** @param {string} text */
  #render(text) {
    this.#fields = [];
    this.#changes.clear();
    this.#shown = text;
    replace(this.#fieldset, this.#fieldsFor(this.#schema, [], readSpan(text), compact(this.#origin) === '{}'));
  }

  /**
   * Moves the focus to the field of a member, or to the first one. Returns whether there is such a field.
   * @param {string[]} [names]
   */
  focus(names) {
    const field = names ? this.#fieldOf(names) : this.#fields[0];
    field?.control.focus();
    return field !== undefined;
  }

  /** Prepares a save: removes the new rows that are still empty, and gives new objects their required [] or null. */
  complete() {
    if (this.#fieldset.disabled) {
      return;
    }

    for (const key of [...this.#added.keys()]) {
      this.#render(this.#edit(text => this.#withoutEmptyRows(text, key)));
    }

    const fields = this.#fields.filter(({ fallback }) => fallback);
    if (fields.length) {
      this.#render(this.#edit(text => fields.reduce(withFallback, text)));
    }
  }

  /**
   * An array that was missing or null is so again if no row is left.
   * @param {string} text
   * @param {string} key of the array
   */
  #withoutEmptyRows(text, key) {
    const names = JSON.parse(key);
    const added = this.#added.get(key) ?? 0;
    const rest = withoutEmptyRows(text, names, added);
    const [before, after] = [text, rest].map(json => spanAt(readSpan(json), names)?.children.size ?? 0);
    this.#added.set(key, added - (before - after));
    const stored = spanAt(readSpan(this.#origin), names);
    const json = stored && this.#origin.slice(stored.start, stored.end);
    if (after > 0 || stored?.children.size) {
      return rest;
    }

    return this.#clear(rest, names, json ?? (this.#required.has(key) ? '[]' : undefined));
  }

  /** @param {Mistake[]} mistakes */
  mark(mistakes) {
    for (const field of this.#fields) {
      setErrors(field, mistakes.filter(({ names }) => this.#fieldOf(names) === field));
    }
  }

  /**
   * Returns the field that has the value, or the first field of an object.
   * @param {string[]} names
   */
  #fieldOf(names) {
    return names.length ? this.#fields.find(field => isOnPath(field, names)) : undefined;
  }

  /**
   * @param {Schema} schema of an object
   * @param {string[]} parent the names that lead to the object
   * @param {Span} root
   * @param {boolean} isNew whether the form creates the object
   * @returns {HTMLElement[]}
   */
  #fieldsFor(schema, parent, root, isNew) {
    return propertiesOf(schema, this.#schema).flatMap(property => {
      if (this.#fields.length >= MAX_FIELDS) {
        return [];
      }

      const names = [...parent, property.name];
      const span = spanAt(root, names);
      const json = this.#jsonAt(span);
      const isGroup = names.length < MAX_DEPTH && propertiesOf(property.schema, this.#schema).length > 0;
      if (isGroup && (json === undefined || json === 'null' || json.startsWith('{'))) {
        const legend = make('legend', {}, labelOf(property));
        const isNewGroup = this.#origin[spanAt(readSpan(this.#origin), names)?.start ?? -1] !== '{';
        return make('fieldset', { class: 'form' }, legend, this.#fieldsFor(property.schema, names, root, isNewGroup));
      }

      return this.#lines(property, names, span) ?? this.#field(property, { names, json, isNew });
    });
  }

  /** @param {Span | undefined} span */
  #jsonAt(span) {
    return span && this.#shown.slice(span.start, span.end);
  }

  /**
   * Returns the table for an array of objects; undefined for any other value, or if the array is too long.
   * @param {Property} property
   * @param {string[]} names
   * @param {Span | undefined} span
   */
  #lines(property, names, span) {
    const columns = propertiesOf(itemsOf(property), this.#schema);
    const rows = [...span?.children.values() ?? []];
    const json = this.#jsonAt(span) ?? 'null';
    const hasRows = json === 'null' || (json.startsWith('[') && rows.every(({ start }) => this.#shown[start] === '{'));
    if (!columns.length || !hasRows || this.#fields.length + rows.length * columns.length > MAX_FIELDS) {
      return undefined;
    }

    /** @param {number} index */
    const rowAt = index => [...names, String(index)];
    const key = JSON.stringify(names);
    const added = this.#added.get(key) ?? 0;
    if (property.isRequired && this.#hasOwnSchema) {
      this.#required.add(key);
    }

    /** @param {number} index */
    const isAdded = index => index >= rows.length - added;
    return linesTable({
      title: labelOf(property),
      length: rows.length,
      columns,
      fieldFor: (index, column, label) => this.#field(column, {
        names: [...rowAt(index), column.name],
        json: this.#jsonAt(rows[index].children.get(column.name)),
        isNew: isAdded(index),
        label,
      }),
      add: () => this.#changeRow(rowAt(rows.length), text => {
        this.#added.set(key, added + 1);
        return withElement(text, names, '{}');
      }),
      remove: index => this.#changeRow(rowAt(index), text => {
        this.#added.set(key, added - Number(isAdded(index)));
        return withoutMember(text, rowAt(index));
      }),
    });
  }

  /**
   * Adds or removes a row. All controls are then rebuilt, so those outside the row must have no unfinished input.
   * @param {string[]} row
   * @param {(text: string) => string} change
   */
  #changeRow(row, change) {
    const others = this.#fields.filter(field => !isOnPath(field, row));
    if (!others.every(({ control }) => control.reportValidity())) {
      return;
    }

    this.#render(this.#edit(change));
    if (!this.focus(row)) {
      this.focus(row.slice(0, -1));
    }
  }

  /**
   * @param {Property} property
   * @param {object} place
   * @param {string[]} place.names
   * @param {string | undefined} place.json the present value
   * @param {boolean} place.isNew whether the form creates the field's object
   * @param {string} [place.label] for a cell, whose column does not tell its row
   */
  #field(property, { names, json, isNew, label }) {
    const id = `field-${this.#fields.length}`;
    const { control, question, tip, cleared } = controlFor(property, json, changed => {
      setErrors(field, []);
      this.#changes.set(field, text =>
        changed === undefined ? this.#clear(text, names, cleared) : withMember(text, names, changed));
      this.#edit(() => [...this.#changes.values()].reduce((text, change) => change(text), this.#shown));
    });
    const isRequired = property.isRequired && this.#hasOwnSchema;
    const fallback = isNew && isRequired && cleared !== '""' ? cleared : undefined; // a string is rather forgotten
    const field = { names, control, fallback, error: make('div', { class: 'mistake' }) };
    this.#fields.push(field);
    control.id = id;
    control.ariaRequired = String(isRequired);
    control.ariaLabel = label ? visible(label) : null;
    control.setAttribute('aria-describedby', `${id}-notes`);

    const description = typeof property.schema.description === 'string' ? property.schema.description : tip;
    return make('div', { class: `field ${control instanceof HTMLTextAreaElement ? 'wide' : ''}` },
      make('label', { for: id, class: isRequired && 'required' }, labelOf(property)),
      control,
      question?.element,
      make('div', { id: `${id}-notes` }, field.error, description && make('p', { class: 'quiet' }, description)));
  }

  /**
   * Empties a member, and removes the objects that the form has created if they then hold only empty values.
   * @param {string} text
   * @param {string[]} names
   * @param {string | undefined} cleared what the member becomes; undefined removes it
   * @returns {string}
   */
  #clear(text, names, cleared) {
    const rest = cleared === undefined ? withoutMember(text, names) : withMember(text, names, cleared);
    const parent = names.slice(0, -1);
    const members = spanAt(readSpan(rest), parent)?.children.values() ?? [];
    const isEmpty = [...members].every(({ start, end }) => looksEmpty(rest.slice(start, end)));
    const root = readSpan(this.#shown);
    const isInRow = parent.some((_, length) => this.#shown[spanAt(root, parent.slice(0, length))?.start ?? 0] === '[');
    const earlier = isInRow ? this.#shown : this.#origin; // rows may have moved
    const shown = spanAt(readSpan(earlier), parent);
    const wasObject = shown && earlier[shown.start] === '{';
    if (!isEmpty || wasObject) {
      return rest;
    }

    return this.#clear(rest, parent, shown && 'null');
  }
}

/**
 * @param {string} text
 * @param {Field} field
 */
const withFallback = (text, { names, fallback = '' }) => withDefault(text, names, fallback);

/**
 * Whether a field is in the value to which the names lead, or has that value in it.
 * @param {Field} field
 * @param {string[]} names
 */
const isOnPath = (field, names) => field.names.slice(0, names.length).every((name, index) => name === names[index]);

/**
 * @param {Field} field
 * @param {Mistake[]} mistakes
 */
function setErrors({ control, error }, mistakes) {
  control.ariaInvalid = mistakes.length ? 'true' : null;
  replace(error, mistakes.map(mistake => make('p', {}, mistake.explain())));
}
