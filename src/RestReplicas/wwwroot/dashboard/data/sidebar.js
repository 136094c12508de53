// @ts-check
// The collections beside every page about data.

import { $, pause, whenVisible } from '../shared/dom.js';
import { asRefusal, isAbort } from './api.js';
import { CollectionLinks, readCollections } from './collections.js';
import { onChange } from './live.js';

/** @import { Page } from './address.js' */

/** In milliseconds. A second change feed would take another one of the browser's six connections to a node. */
const POLL = 5_000;

const links = new CollectionLinks();

/**
 * Returns when the user leaves the page.
 * @param {Page} page
 */
export async function showSidebar(page) {
  if (!links.element.isConnected) {
    $('sidebar').append(links.element);
  }

  links.show(page);
  onChange('own', page.signal, () => update(page));
  onChange('seen', page.signal, () => update(page));
  do {
    await update(page);
    await pause(POLL, page.signal);
    await whenVisible();
  } while (!page.signal.aborted && page.moment === undefined);
}

/** @param {Page} page */
async function update(page) {
  try {
    const { collections } = await readCollections(page);
    links.show(page, collections);
  } catch (error) {
    if (!isAbort(error)) {
      asRefusal(error); // the view beside the sidebar is refused too, and says why
    }
  }
}
