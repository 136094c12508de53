// @ts-check
// A form for the members that a schema names. The JSON beside it is the document: fields change its text.

import { isJson, readSpan, spanAt, withMember, withoutMember } from '../data/spans.js';
import { propertiesOf } from '../rules/schemas.js';
import { make, replace } from '../shared/dom.js';
import { controlFor, looksEmpty } from './controls.js';

/** @import { Span } from '../data/spans.js' */
/** @import { Property, Schema } from '../rules/schemas.js' */
/** @import { Mistake } from './mistakes.js' */

/** @typedef {{ names: string[], control: HTMLElement, error: HTMLElement }} Field */

/** Deeper objects are edited as JSON. A schema may refer to itself. */
const MAX_DEPTH = 3;
const MAX_FIELDS = 200;

export class Form {
  #schema;
  #edit;
  #fieldset = make('fieldset', { class: 'form' });
  #note = make('p', { class: 'news', hidden: true }, 'The form is locked until the JSON is a valid object again.');
  element = make('div', {}, this.#note, this.#fieldset);

  /** @type {Field[]} */
  #fields = [];
  /** The document's text when the fields were made. */
  #shown = '{}';

  /**
   * @param {Schema} schema
   * @param {(change: (text: string) => string) => void} edit changes the text of the document
   */
  constructor(schema, edit) {
    this.#schema = schema;
    this.#edit = edit;
  }

  /** @param {string} text of the document */
  show(text) {
    const isObject = isJson(text) && text.trimStart().startsWith('{');
    this.#fieldset.disabled = !isObject;
    this.#note.hidden = isObject;
    if (isObject) {
      this.#fields = [];
      this.#shown = text;
      replace(this.#fieldset, this.#fieldsFor(this.#schema, [], text, readSpan(text)));
    }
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
    /** @param {Field} field */
    const isOnPath = field => field.names.slice(0, names.length).every((name, index) => name === names[index]);
    return names.length ? this.#fields.find(isOnPath) : undefined;
  }

  /**
   * @param {Schema} schema of an object
   * @param {string[]} parent the names that lead to the object
   * @param {string} text
   * @param {Span} root
   * @returns {HTMLElement[]}
   */
  #fieldsFor(schema, parent, text, root) {
    return propertiesOf(schema, this.#schema).flatMap(property => {
      if (this.#fields.length >= MAX_FIELDS) {
        return [];
      }

      const names = [...parent, property.name];
      const span = spanAt(root, names);
      const json = span && text.slice(span.start, span.end);
      const isGroup = names.length < MAX_DEPTH && propertiesOf(property.schema, this.#schema).length > 0;
      if (isGroup && (json === undefined || json === 'null' || json.startsWith('{'))) {
        const legend = make('legend', {}, titleOf(property));
        return make('fieldset', { class: 'form' }, legend, this.#fieldsFor(property.schema, names, text, root));
      }

      return this.#field(property, names, json);
    });
  }

  /**
   * @param {Property} property
   * @param {string[]} names
   * @param {string | undefined} json the present value
   */
  #field(property, names, json) {
    const id = `field-${this.#fields.length}`;
    const { control, tip, cleared } = controlFor(property, json, changed => {
      setErrors(field, []);
      this.#edit(text => changed === undefined ? this.#clear(text, names, cleared) : withMember(text, names, changed));
    });
    const field = { names, control, error: make('div', { class: 'mistake' }) };
    this.#fields.push(field);
    control.id = id;
    control.ariaRequired = String(property.isRequired);
    control.setAttribute('aria-describedby', `${id}-notes`);

    const description = typeof property.schema.description === 'string' ? property.schema.description : tip;
    return make('div', { class: `field ${control instanceof HTMLTextAreaElement ? 'wide' : ''}` },
      make('label', { for: id, class: property.isRequired && 'required' }, titleOf(property)),
      control,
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
    const shown = spanAt(readSpan(this.#shown), parent);
    const wasObject = shown && this.#shown[shown.start] === '{';
    if (!isEmpty || wasObject) {
      return rest;
    }

    return this.#clear(rest, parent, shown && 'null');
  }
}

/** @param {Property} property */
const titleOf = ({ name, schema }) => typeof schema.title === 'string' ? schema.title : name;

/**
 * @param {Field} field
 * @param {Mistake[]} mistakes
 */
function setErrors({ control, error }, mistakes) {
  control.ariaInvalid = mistakes.length ? 'true' : null;
  replace(error, mistakes.map(mistake => make('p', {}, mistake.explain())));
}
