// @ts-check
// Shows the page that the address names. What comes after # is not sent to the server, so every node serves every page.

import { watchCluster } from './cluster/cluster.js';
import { readAddress } from './data/address.js';
import { isAbort } from './data/api.js';
import { showMoment } from './data/moment.js';
import { showOverview } from './data/overview.js';
import { heading, notice } from './data/parts.js';
import { showSidebar } from './data/sidebar.js';
import { mayLeave } from './data/unsaved.js';
import { showDocument } from './documents/document.js';
import { showNew } from './documents/new.js';
import { showList } from './list/list.js';
import { showQueries } from './queries/queries.js';
import { showIndexes } from './constraints/indexes.js';
import { showSchema } from './constraints/schema.js';
import { $, button, replace } from './shared/dom.js';
import { showButton } from './shared/key.js';
import { showSums } from './totals/totals.js';

const VIEWS = {
  overview: showOverview,
  list: showList,
  sums: showSums,
  schema: showSchema,
  indexes: showIndexes,
  document: showDocument,
  new: showNew,
};

/**
 * The address of the present page.
 * @type {string | undefined}
 */
let shown;
let leaving = new AbortController();

async function show() {
  if (location.hash === shown) {
    return;
  }

  if (!mayLeave()) {
    history.replaceState(null, '', shown);
    return;
  }

  shown = location.hash;
  leaving.abort();
  leaving = new AbortController();
  const { signal } = leaving;
  const { view, ...address } = readAddress(shown);
  const page = { ...address, signal };
  showSection(view !== 'cluster');
  showMoment(page);
  scrollTo(0, 0);
  if (view === 'cluster') {
    return;
  }

  showSidebar(page);
  if (view === 'nowhere') {
    explain('This link leads nowhere.', 'No collection or document can have such a name. No request was sent.');
    return;
  }

  try {
    await VIEWS[view]($('data'), page);
  } catch (error) {
    if (!isAbort(error) && !signal.aborted) {
      explain('This page has failed.', String(error), button('Try again', () => location.reload()));
      throw error;
    }
  }
}

/** @param {boolean} isData */
function showSection(isData) {
  $('cluster').hidden = isData;
  $('workspace').hidden = !isData;
  $('to-cluster').ariaCurrent = isData ? null : 'page';
  $('to-data').ariaCurrent = isData ? 'page' : null;
}

/**
 * @param {string} title
 * @param {string} detail
 * @param {HTMLElement} [action]
 */
function explain(title, detail, action) {
  replace($('data'), heading([]), notice(title, detail, action));
}

addEventListener('hashchange', show);
$('show-queries').addEventListener('click', showQueries);
showButton();
show();
watchCluster();
