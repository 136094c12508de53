// @ts-check
// Converts between instants and the viewer's clock. A local time has no offset: 2030-12-31T18:00.

/** @import { Reading } from './question.js' */

/**
 * A month, day, minute or second. Each pair has its start, and the start of the next one.
 * @typedef {{ local: string[], instants: string[] }} Period
 */

/** The times that nodes compare as instants. */
export const INSTANT = /^\d{4}-\d\d-\d\d([Tt]\d\d:\d\d|[Tt ]\d\d:\d\d:\d\d(\.\d+)?)([Zz]|[+-]\d\d(:?\d\d)?)$/;

const PERIOD = /^[1-8]\d{3}-\d\d(-\d\d([T ]\d\d:\d\d(:\d\d)?)?)?$/;
const FIRST_SECOND = '0000-01-01T00:00:00';

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const DAY = 24 * 60 * MINUTE;

/** The time that leads into the next period, by the length of a period's string. */
const STEPS = new Map([[7, 31 * DAY], [10, DAY], [16, MINUTE], [19, SECOND]]);

export const viewerZone = () => Intl.DateTimeFormat().resolvedOptions().timeZone;

/** @param {unknown} value */
export function isInstant(value) {
  return typeof value === 'string' && INSTANT.test(value) && isDate(value.slice(0, 10)) && !isNaN(Date.parse(value));
}

/**
 * Whether the string is a day that exists, such as 2030-12-31.
 * @param {string} text
 */
export function isDate(text) {
  return /^\d{4}-\d\d-\d\d$/.test(text) && new Date(text).toJSON()?.startsWith(text) === true;
}

/**
 * Whether the value of a picker has a year of four digits. With more or fewer, a digit was mistyped.
 * @param {string} value
 */
export const hasUsualYear = value => /^[1-9]\d{3}-/.test(value);

/** @param {number} number */
const twoDigits = number => String(number).padStart(2, '0');

/**
 * Returns what the viewer's clock shows at a time, to the second.
 * @param {Date} time
 */
export function localTimeOf(time) {
  const year = String(time.getFullYear()).padStart(4, '0');
  const day = [time.getMonth() + 1, time.getDate()].map(twoDigits).join('-');
  return `${year}-${day}T${[time.getHours(), time.getMinutes(), time.getSeconds()].map(twoDigits).join(':')}`;
}

/**
 * Returns the viewer's offset at a time: +01:00.
 * @param {Date} time
 */
export function offsetOf(time) {
  const minutes = Math.abs(Math.round(time.getTimezoneOffset()));
  return `${time.getTimezoneOffset() > 0 ? '-' : '+'}${twoDigits(Math.floor(minutes / 60))}:${twoDigits(minutes % 60)}`;
}

/**
 * Reads a local time as an instant. Daylight saving time skips some local times, and repeats others.
 * @param {string} local
 * @returns {Reading}
 */
export function readLocalTime(local) {
  const time = new Date(local);
  if (isNaN(time.getTime()) || !hasUsualYear(local)) {
    return { problem: 'Enter a date and a time. The year has four digits.' };
  }

  const typed = local.slice(11, 16);
  const shown = localTimeOf(time);
  if (!shown.startsWith(local.slice(0, 16))) {
    return {
      problem: `There is no ${typed} on that day in ${viewerZone()}: the clocks go forward.`,
      choices: [{ label: `Use ${shown.slice(11, 16)}`, value: time.toISOString() }],
    };
  }

  const shift = new Date(time.getTime() + DAY).getTimezoneOffset() - time.getTimezoneOffset();
  const repeated = new Date(time.getTime() + shift * MINUTE);
  if (shift > 0 && localTimeOf(repeated) === shown) {
    return {
      problem: `${typed} occurs twice on that day in ${viewerZone()}: the clocks go back.`,
      choices: [
        { label: `The first (${offsetOf(time)})`, value: time.toISOString() },
        { label: `The second (${offsetOf(repeated)})`, value: repeated.toISOString() },
      ],
    };
  }

  return { value: time.toISOString() };
}

/** @param {string} period */
const startOf = period => period + FIRST_SECOND.slice(period.length);

/**
 * @param {string} text such as 2030-12, 2030-12-31 or 2030-12-31 18:00
 * @returns {Period | undefined}
 */
export function readPeriod(text) {
  const period = text.replace(' ', 'T');
  const inUtc = new Date(`${startOf(period)}Z`);
  const step = STEPS.get(period.length);
  if (!step || !PERIOD.test(period) || !inUtc.toJSON()?.startsWith(period)) {
    return undefined;
  }

  const next = new Date(inUtc.getTime() + step).toISOString().slice(0, period.length);
  const start = new Date(startOf(period));
  const end = new Date(step < DAY ? start.getTime() + step : startOf(next)); // a day may have 23 or 25 hours
  return { local: [period, next], instants: [start.toISOString(), end.toISOString()] };
}
