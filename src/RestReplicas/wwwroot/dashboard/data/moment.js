// @ts-check
// The time whose documents are shown: the present, or the time .at in the address. A banner marks the past.

import { $, partOf, write } from '../shared/dom.js';
import { Question } from '../values/question.js';
import { localTimeOf, readLocalTime } from '../values/times.js';
import { linkWith } from './address.js';
import { without } from './query.js';
import { spoken } from './formatting.js';

/** @import { Page } from './address.js' */

const MINUTE = 60_000;

const form = $('then');
const input = partOf(form, 'input');
const question = new Question(input);
partOf(form, 'label').after(question.element);
input.addEventListener('input', () => question.clear());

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

  /** @param {string} time */
  const goTo = time => {
    location.hash = linkWith(page, new URLSearchParams([...today, ['.at', time]]));
    form.hidePopover();
  };
  form.onbeforetoggle = () => {
    const time = new Date(moment?.endsWith('Z') && Date.parse(moment) || Date.now());
    input.value = localTimeOf(time).slice(0, 16);
    question.clear();
  };
  form.onsubmit = event => {
    event.preventDefault();
    const minutesAgo = Number(event.submitter?.dataset.minutes);
    if (minutesAgo) {
      goTo(new Date(Date.now() - minutesAgo * MINUTE).toISOString());
    } else {
      question.settle(readLocalTime(input.value), goTo);
    }
  };
}
