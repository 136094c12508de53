// @ts-check
// A bar for each value of the first group. Further groups divide the bars.

import { count } from '../data/formatting.js';
import { make } from '../shared/dom.js';
import { groupName } from './choice.js';
import { combine, formatDecimal, toNumber, totalOf } from './groups.js';

/** @import { Choice } from './choice.js' */
/** @import { Group } from './groups.js' */

const MAX_BARS = 40;

/** The style sheet has this many colours, and one for all other values. */
const COLOURS = 6;

/** @param {Group} group */
const barKey = ({ values }) => JSON.stringify(values[0]);

/** @param {Group} group */
const partKey = ({ values }) => JSON.stringify(values.slice(1));

/** @param {Group} group */
const partName = ({ labels }) => labels.slice(1).join(', ');

/**
 * @param {Group[]} groups
 * @param {Choice} choice
 */
export function chartOf(groups, choice) {
  /** @param {Group} group */
  const sizeOf = group => choice.sum ? toNumber(group.sum) : group.count;
  /** @param {Group} group */
  const textOf = group => choice.sum ? formatDecimal(group.sum) : count.format(group.count);

  const allBars = [...Map.groupBy(groups, barKey).values()];
  const bars = allBars.slice(0, MAX_BARS).map(parts => ({ parts, total: totalOf(parts) }));
  const longest = Math.max(...bars.map(({ total }) => Math.abs(sizeOf(total))));
  const isDivided = choice.groups.length > 1 && groups.every(group => sizeOf(group) >= 0); // parts cannot be negative
  const kinds = isDivided ? combine(groups, partKey).sort((one, other) => sizeOf(other) - sizeOf(one)) : [];
  const coloured = kinds.slice(0, COLOURS).map(partKey);

  /** @param {Group} part */
  const colourOf = part => coloured.includes(partKey(part)) ? coloured.indexOf(partKey(part)) : COLOURS;

  /** @param {Group[]} parts */
  const divide = parts => combine(parts, part => String(colourOf(part)))
    .sort((one, other) => colourOf(one) - colourOf(other))
    .map(part => {
      const title = `${colourOf(part) < COLOURS ? partName(part) : 'others'}: ${textOf(part)}`;
      return block(`colour${colourOf(part)}`, sizeOf(part) / longest, title);
    });

  const rows = bars.map(({ parts, total }) => make('li', {},
    make('span', { class: 'label', title: total.labels[0] }, total.labels[0]),
    make('span', { class: 'track' }, isDivided
      ? divide(parts)
      : block(sizeOf(total) < 0 ? 'negative' : 'colour0', Math.abs(sizeOf(total)) / longest, textOf(total))),
    make('span', { class: 'number' }, textOf(total))));
  const caption = `${choice.sum ? `Sum of ${groupName(choice.sum)}` : 'Documents'} by ${groupName(choice.groups[0])}`;
  return make('figure', { class: 'chart' },
    make('figcaption', {}, caption, allBars.length > MAX_BARS && `: the first ${MAX_BARS}`),
    legendOf(kinds),
    make('ol', {}, rows));
}

/** @param {Group[]} kinds the largest first */
function legendOf(kinds) {
  const names = kinds.slice(0, COLOURS + 1).map((kind, index) => index < COLOURS ? partName(kind) : 'others');
  return make('ul', { class: 'legend' },
    names.map((name, index) => make('li', {}, make('span', { class: `colour${index}` }), name)));
}

/**
 * @param {string} colour
 * @param {number} share of the longest bar
 * @param {string} title
 */
function block(colour, share, title) {
  const element = make('span', { class: colour, title });
  element.style.width = `${100 * (share || 0)}%`; // the page's policy forbids the attribute style, but not this
  return element;
}
