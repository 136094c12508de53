// @ts-check
// A picker for an instant. It shows the viewer's clock, and writes the form of RFC 3339 that the schema accepts.

import { input } from '../shared/dom.js';
import { Question } from '../values/question.js';
import { hasUsualYear, isInstant, localTimeOf, offsetOf, readLocalTime, viewerZone } from '../values/times.js';

/** @import { Schema } from '../constraints/schemas.js' */
/** @import { Change, Control } from './controls.js' */

const MINUTE = 60_000; // milliseconds
const FRACTIONS = ['', ...Array.from({ length: 9 }, (_, index) => `.${'0'.repeat(index + 1)}`)];

/**
 * @param {Schema} schema
 * @param {string} stored empty if there is none
 * @param {Change} change
 * @returns {Control}
 */
export function timeControl(schema, stored, change) {
  const shown = isInstant(stored) ? localTimeOf(new Date(stored)) : '';
  const hasSeconds = shown !== '' && !shown.endsWith(':00');
  const control = input({ type: 'datetime-local', step: hasSeconds && 1 });
  const question = new Question(control);
  control.value = shown;

  /** @param {string} instant */
  const use = instant => {
    const time = new Date(instant);
    if (!control.value.startsWith(localTimeOf(time).slice(0, 16))) { // the user has accepted another hour
      control.value = localTimeOf(time);
    }

    const isUnchanged = shown !== '' && time.getTime() === new Date(stored).setUTCMilliseconds(0);
    change(JSON.stringify(isUnchanged ? stored : format(time, schema, stored)));
  };

  control.addEventListener('input', () => {
    question.clear();
    change(control.value && stored ? JSON.stringify(stored) : undefined); // an open question leaves the stored time
    const isStoredAgain = shown.startsWith(control.value) && !hasUsualYear(shown);
    if (control.value && !isStoredAgain) {
      question.settle(readLocalTime(control.value), use);
    }
  });
  const unreadable = stored && !shown ? `. The stored “${stored}” is no time with an offset` : '';
  return { control, question, tip: `In your time zone, ${viewerZone()}${unreadable}` };
}

/**
 * Returns the first form that the schema's pattern accepts, beginning with the form and offset of the stored time.
 * @param {Date} time
 * @param {Schema} schema
 * @param {string} stored
 */
function format(time, { pattern = '' }, stored) {
  const utc = time.toISOString().slice(0, 19);
  const clocks = [[utc, 'Z'], [localTimeOf(time), offsetOf(time)], [utc, '+00:00']];
  const [offset, sign, hours, minutes = '0'] = isInstant(stored) && /([+-])(\d\d):?(\d\d)?$/.exec(stored) || [];
  if (offset) {
    const shift = Number(`${sign}1`) * (Number(hours) * 60 + Number(minutes)) * MINUTE;
    clocks.unshift([new Date(time.getTime() + shift).toISOString().slice(0, 19), offset]);
  }

  const storedFraction = /\.\d+/.exec(stored)?.[0].replace(/\d/g, '0') ?? '';
  const forms = clocks.flatMap(([clock, zone]) => [
    ...[storedFraction, ...FRACTIONS].map(fraction => clock + fraction + zone),
    clock.replace(/:00$/, '') + zone,
  ]);
  try {
    return forms.find(form => new RegExp(pattern).test(form)) ?? forms[0];
  } catch { // the node judges a pattern that this browser cannot read
    return forms[0];
  }
}
