// Shows the page that the address names. What comes after # is not sent to the server, so every node serves every page.

import { watchCluster } from './cluster/cluster.js';
import { showCollections } from './documents/collections.js';
import { showDocument } from './documents/document.js';
import { showDocuments } from './documents/list.js';
import { mayLeave } from './documents/editor.js';
import { showMoment } from './documents/moment.js';
import { showNew } from './documents/new.js';
import { failure, heading } from './documents/parts.js';
import { $, make } from './shared/dom.js';
import { showButton } from './shared/key.js';
import { namesIn } from './shared/names.js';

let shown; // the address of the present page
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
  const [path, text] = shown.slice(1).split(/\?(.*)/s);
  const [, page, ...rest] = path.split('/');
  const isData = ['data', 'new'].includes(page);
  [$('cluster').hidden, $('data').hidden] = [isData, !isData];
  document.querySelectorAll('header nav a').forEach((link, i) => link.toggleAttribute('aria-current', i === Number(isData)));
  const query = new URLSearchParams(text);
  showMoment(path, page === 'data' ? query : undefined);
  scrollTo(0, 0);
  if (!isData) {
    return;
  }

  const names = page === 'new' ? [] : namesIn(rest);
  if (!names) {
    await explain('This link leads nowhere.', 'No collection or document can have such a name. No request was sent.');
    return;
  }

  const [collection, id] = names;
  const view = page === 'new' ? showNew : id ? showDocument : collection ? showDocuments : showCollections;
  try {
    await view($('data'), { collection, id, query, signal });
  } catch (error) {
    if (!signal.aborted) {
      await explain('This page has failed.', String(error), () => location.reload());
      throw error;
    }
  }
}

async function explain(title, detail, retry) {
  const response = new Response(JSON.stringify({ title, detail }));
  $('data').replaceChildren(heading([]), make('section', { class: 'panel' }, await failure(response, retry)));
}

addEventListener('hashchange', show);
showButton();
show();
watchCluster();
