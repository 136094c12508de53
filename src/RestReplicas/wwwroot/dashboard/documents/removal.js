// Deletes documents, and puts them back.

import { ask, button, clock, make } from '../shared/dom.js';
import { encoded } from '../shared/names.js';
import { request } from '../shared/nodes.js';
import { filtersOf, selectionOf } from './filters.js';
import { isPast } from './moment.js';
import { busy, changeAll, count, failure } from './parts.js';

const MOST_DELETIONS = 20; // the maximum number of deletions that can be undone here

/** The hint in the question before a deletion. */
export const KEPT = 'Until you close it, this page can put back what it has deleted.';

// The latest first. putBack(element) restores the documents, shows its progress there, and returns the error to show, if any.
const kept = []; // { collection, name, at, putBack }

export function keep(collection, name, putBack) {
  kept.unshift({ collection, name, at: new Date(), putBack });
  kept.length = Math.min(kept.length, MOST_DELETIONS);
}

/** Lists the deletions that were made on this page, in one collection or in all, with buttons that undo them. Calls changed after an undo. */
export function keptDocuments(collection, changed) {
  const element = make('ul', { class: 'kept', 'aria-label': 'Deleted here' });

  function update() {
    const deletions = kept.filter(deletion => !collection || deletion.collection === collection);
    element.hidden = !deletions.length || isPast();
    element.replaceChildren(...deletions.map(itemOf));
  }

  function itemOf(deletion) {
    const item = make('li', {}, `Deleted ${deletion.name} at ${clock(deletion.at)}. `, button('Put back', async () => {
      const refusal = await deletion.putBack(item);
      refusal || kept.splice(kept.indexOf(deletion), 1);
      await changed();
      update();
      refusal && element.prepend(make('li', {}, refusal));
    }));
    return item;
  }

  update();
  return { element, update };
}

/** If the user agrees, deletes the documents that the filters select, or all documents of the collection. The indexes stay. Returns the error to show, if any. */
export async function deleteAll(collection, query, signal, status) {
  const [path, filters, selected] = [encoded`/v1/${collection}`, filtersOf(query), selectionOf(query)];
  status.replaceChildren(busy('Counting …'));
  const [response, past] = await Promise.all([
    request(`${path}?${selected}&limit=1`, { signal, timeout: 60_000, wait: 10_000, headers: { Prefer: 'count=exact' } }),
    request(`${path}/-/_versions?limit=1`, { signal }), // clusters below level 4 refuse this
  ]);
  status.replaceChildren();
  if (!response.ok) {
    return failure(response);
  }

  const { count: found, countIsExact } = await response.json();
  const number = `${countIsExact ? '' : 'more than '}${count.format(found)}`;
  const question = filters.length ? `Delete these ${number}?` : `Delete all ${number} documents of ${collection}?`;
  const which = filters.length ? `They are the documents of ${collection} with ${filters.map(({ text }) => text).join(', and ')}. ` : '';
  if (!found || !await ask('deleting', question, which + (past.ok ? `${KEPT} After that, use “As it was …”.` : 'Only a backup brings them back.'))) {
    return undefined;
  }

  const { number: deleted, at, refusal } = await changeAll('DELETE', path, filters.length ? selected : new URLSearchParams('all=true&keep=indexes'), 'deleted', 'Deleting', status, signal);
  at && keep(collection, `${count.format(deleted)} ${deleted === 1 ? 'document' : 'documents'} of ${collection}`, async element =>
    (await changeAll('POST', `${path}/_restore`, new URLSearchParams([['.at', at], ...selected]), 'restored', 'Putting back', element)).refusal);
  return refusal;
}
