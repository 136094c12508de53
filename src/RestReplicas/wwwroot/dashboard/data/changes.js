// Follows the change feed. It uses fetch, because EventSource cannot send a key, and reads one page at a time, so that the browser keeps up with any
// number of writes.

import { clock, make, pause, whenVisible } from '../shared/dom.js';
import { encoded } from '../shared/names.js';
import { request } from '../shared/nodes.js';
import { shortId } from '../values/titles.js';

const LIMIT = 100;
const WAIT = 25_000;
const PAUSE = 1_000;
const MAX_SHOWN = 20;

/**
 * Calls tell with the changes after a position, at most once a second. If there were too many to read, the last argument is true.
 * @param path of all collections (/v1) or of one (/v1/books)
 */
export async function follow(path, since, signal, tell) {
  let [changes, isMore] = [[], false];
  while (!signal.aborted) {
    await whenVisible();
    try {
      const wait = isMore ? 0 : WAIT;
      const response = await request(path + encoded`/_changes?since=${since}&limit=${LIMIT}&wait=${wait}`, { signal, wait, timeout: wait + 10_000 });
      if (response.ok) {
        const { events, next, more } = await response.json();
        changes.push(...events.flatMap(event => event.changes));
        isMore ||= more;
        since = more ? 'now' : next;
        if (!more && (changes.length || isMore) && !signal.aborted) { // tell() reloads the documents. The position is older than that reload, so no change is missed
          await tell(changes, isMore);
          [changes, isMore] = [[], false];
        }
      } else if ([409, 410].includes(response.status)) { // the cluster was restored, or has trimmed these changes
        [since, isMore] = ['now', true];
      }
    } catch {
      // Asked again below, unless the user has left.
    }

    await pause(PAUSE, signal);
  }
}

/** A panel with the latest changes. */
export function changeLog() {
  const list = make('ol', { class: 'events' });
  const element = make('section', { class: 'panel', hidden: true }, make('h2', {}, 'Changes'), list);
  return {
    element,
    add(changes, isMore) {
      element.hidden = false;
      const items = changes.slice(-MAX_SHOWN).reverse().map(({ collection, id, kind, updatedAt }) => make('li', {},
        make('time', { datetime: updatedAt }, clock(new Date(updatedAt))),
        kind === 'deleted' ? `${collection}/${shortId(id)}` : make('a', { href: encoded`#/data/${collection}/${id}` }, `${collection}/${shortId(id)}`),
        ` ${kind}`));
      list.prepend(...isMore ? [make('li', { class: 'quiet' }, 'There are more changes than can be shown.')] : [], ...items);
      [...list.children].slice(MAX_SHOWN).forEach(item => item.remove());
    },
  };
}
