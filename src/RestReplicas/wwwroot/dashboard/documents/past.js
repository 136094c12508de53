// Counts the documents that existed at the selected time and are missing today, and restores them.

import { button, make } from '../shared/dom.js';
import { encoded } from '../shared/names.js';
import { selectionOf } from './filters.js';
import { busy, changeAll, conflictsOf, count, failure, readPages } from './parts.js';

const MOST = 1_000; // the maximum number of documents to count

/** Shows the number of missing documents, with a button that restores them. Existing documents stay as they are. */
export function missingDocuments(collection, query, signal) {
  const path = encoded`/v1/${collection}/_restore`;
  const selected = selectionOf(query);
  const element = make('div', { class: 'missing', role: 'status' }, busy('Comparing with today …'));

  async function compare() {
    let length = 0;
    const pages = [];
    const take = page => {
      pages.push(page);
      length += page.items.length;
      return length >= MOST;
    };
    const read = await readPages(path, `${selected}&preview=true&limit=${MOST}`, signal, take, () => {}, 'POST');
    if (!read?.response.ok) {
      element.replaceChildren(...read ? [await failure(read.response)] : []);
      return;
    }

    const which = `${read.page.next ? 'More than ' : ''}${count.format(length)} ${length === 1 ? 'document' : 'documents'} from that time ${length === 1 ? 'is' : 'are'} missing today`;
    const conflicts = conflictsOf(pages);
    element.replaceChildren(...length ? [make('strong', {}, `${which}. `), button(length === 1 ? 'Put it back' : 'Put them back', putBack, { class: 'main' })]
      : conflicts ? [] : ['None of these documents is missing today.'], conflicts ?? '');
  }

  async function putBack() {
    const { number, refusal } = await changeAll('POST', path, selected, 'restored', 'Putting back', element, signal);
    const which = `${count.format(number)} ${number === 1 ? 'document is' : 'documents are'}`;
    const back = make('strong', {}, `${which} back. Newer documents were kept.`);
    element.replaceChildren(number || !refusal ? back : '', refusal ?? '');
  }

  compare();
  return element;
}
