// @ts-check
// The time whose documents are shown: the present, or the time .at in the address. A banner marks the past.

import { $, partOf, write } from '../shared/dom.js';
import { linkWith } from './address.js';
import { without } from './query.js';
import { spoken } from './words.js';

/** @import { Page } from './address.js' */

const MINUTE = 60_000;

/** @param {Page} page */
export function showMoment(page) {
  const { moment } = page;
  const today = without(page.query, name => name === '.at');
  document.documentElement.classList.toggle('past', moment !== undefined);
  $('past').hidden = moment === undefined;
  if (moment !== undefined) {
    const isInstant = moment.endsWith('Z'); // a link may also have a position, or a time in another format
    write(partOf($('past'), 'strong'), `As it was on ${isInstant ? spoken(moment) : moment}`);
    partOf($('past'), 'a').href = linkWith(page, today);
  }

  const form = $('then');
  const input = partOf(form, 'input');
  form.onbeforetoggle = () => {
    const time = new Date(moment?.endsWith('Z') && Date.parse(moment) || Date.now());
    const local = new Date(time.getTime() - MINUTE * time.getTimezoneOffset());
    input.value = local.toISOString().slice(0, 16);
  };
  form.onsubmit = event => {
    event.preventDefault();
    const minutesAgo = Number(event.submitter?.dataset.minutes);
    const time = new Date(minutesAgo ? Date.now() - minutesAgo * MINUTE : input.value);
    location.hash = linkWith(page, new URLSearchParams([...today, ['.at', time.toISOString()]]));
    form.hidePopover();
  };
}
