// Converts dates as people write them to ISO 8601, to find documents that contain such dates.

const ISO = /^\d{4}-\d\d(-\d\d|$)/;
const YEAR_FIRST = /\b(\d{4})[./-](\d{1,2})[./-](\d{1,2})\b/g;
const YEAR_LAST = /\b(\d{1,2})([./-])(\d{1,2})\2(\d{4})\b/g;

export const isDay = value => typeof value === 'string' && ISO.test(value);

/** Rewrites 1.12.2026 as 2026-12-01. An ambiguous date, such as 1/12/2026, stays as it is. */
export const toIso = text => text
  .replace(YEAR_FIRST, (whole, year, month, day) => format(year, month, day) ?? whole)
  .replace(YEAR_LAST, (whole, first, sign, second, year) =>
    (sign === '.' || first === second || first > 12 ? format(year, second, first) : second > 12 ? format(year, first, second) : undefined) ?? whole);

const format = (year, month, day) => month >= 1 && month <= 12 && day >= 1 && day <= 31 ? `${year}-${month.padStart(2, '0')}-${day.padStart(2, '0')}` : undefined;
