// One document: read, edited and deleted.

import { ask, button, clock, date, make, pause, whenVisible, write } from '../shared/dom.js';
import { encoded } from '../shared/names.js';
import { expiryOf, request, sourceOf, versionOf } from '../shared/nodes.js';
import { editor, side } from './editor.js';
import { coloured, indent, parse } from './json.js';
import { isPast, momentButton, momentQuery } from './moment.js';
import { busy, count, failure, heading, loading } from './parts.js';
import { KEPT, keep } from './removal.js';

const POLL = 2_000;
const VERSIONS = 20; // the maximum number of versions to show, including the present one

export async function showDocument(root, { collection, id, signal }) {
  const path = encoded`/v1/${collection}/${id}`;
  const body = make('section', { class: 'panel' }, loading());
  const facts = make('p', { class: 'source' });
  const news = make('div', { class: 'news', role: 'status' });
  const versions = make('section', { class: 'panel', hidden: true });
  const [edit, remove] = [button('Edit', () => startEditing(), { class: 'main', hidden: true }), button('Delete …', () => deleteIt(), { hidden: true })];
  root.replaceChildren(heading([collection, id], momentButton(), edit, remove), news, body, facts, versions);
  let shown; // { text, version, expires }
  let isEditing = false;
  let isDeleting = false;

  async function load() {
    const response = await request(path + momentQuery(), { signal, headers: shown && { 'If-None-Match': `"${shown.version}"` } });
    if (response.status === 304) {
      return;
    }

    const isNew = shown !== undefined;
    if (isEditing) {
      write(news, body.querySelector('.conflict') ? '' : response.ok ? 'Somebody has changed this document meanwhile. When you save, you will see both.'
        : response.status === 404 && shown ? 'Somebody has deleted this document meanwhile.' : '');
      return;
    }

    if (!response.ok) {
      if (response.status === 404 && isNew) {
        write(news, 'This document has been deleted. What you see is its last state.');
        remove.hidden = true;
      } else if (!isNew) {
        body.replaceChildren(await failure(response, load));
      }

      return;
    }

    const [text, expires] = [await response.text(), await expiryOf(response, path)];
    shown = { text, version: versionOf(response), expires };
    write(news, isNew ? `Changed at ${clock(new Date())}.` : '');
    body.replaceChildren(make('pre', { class: 'json', tabindex: 0, 'aria-label': 'Document' }, coloured(text.includes('\n') ? text : indent(text))));
    const time = new Date(response.headers.get('Last-Modified'));
    write(facts, `Version ${shown.version}, written on ${date(time)} at ${clock(time)}. `
      + `${expires ? `Expires on ${date(new Date(expires))} at ${clock(new Date(expires))}. ` : ''}${count.format(new Blob([text]).size)} bytes. ${sourceOf(response)}`);
    edit.hidden = remove.hidden = false;
    await showVersions();
  }

  async function showVersions() {
    const response = isPast() ? {} : await request(`${path}/_versions?limit=${VERSIONS}`, { signal });
    const former = response.ok ? parse(await response.text()).items.filter(({ until }) => until) : [];
    versions.hidden = !former.length;
    versions.replaceChildren(make('h2', {}, 'Earlier versions'), ...former.map(({ until, expiresAt, document }) => {
      const [text, end] = [JSON.stringify(document), new Date(until)];
      return make('details', {}, make('summary', {}, `Until ${date(end)} at ${clock(end)}`),
        side('', ...[text, shown ? JSON.stringify(parse(shown.text)) : text].map(one => indent(one).split('\n'))),
        JSON.rawJSON && button('Use this one …', () => startEditing({ ...shown, text, expires: expiresAt }))); // without rawJSON, long numbers would be rounded
    }));
  }

  function startEditing(document = shown) {
    isEditing = edit.hidden = remove.hidden = true;
    write(news, '');
    const close = () => {
      [isEditing, shown] = [false, undefined];
      load();
    };
    const form = editor({ path, document, saved: close, cancelled: close });
    body.replaceChildren(form.element);
    form.focus();
  }

  async function deleteIt() {
    if (!await ask('deleting', `Delete ${collection}/${id}?`, KEPT)) {
      return;
    }

    isDeleting = edit.disabled = remove.disabled = true;
    news.replaceChildren(busy('Deleting …'));
    const response = await request(path, { method: 'DELETE', headers: { 'If-Match': `"${shown.version}"` } });
    if (response.ok) {
      const { text, expires } = shown;
      keep(collection, `${collection}/${id}`, async () => {
        const headers = { 'Content-Type': 'application/json', 'If-None-Match': '*' };
        const answer = await request(path + (expires ? `?expires=${expires}` : ''), { method: 'PUT', headers, body: text });
        return answer.ok ? undefined : failure(answer);
      });
    }

    if (signal.aborted) {
      return; // the user is elsewhere
    }

    isDeleting = edit.disabled = remove.disabled = response.ok;
    write(news, '');
    if (response.ok || response.status === 404) {
      location.hash = encoded`#/data/${collection}`;
    } else if (response.status === 412) {
      await load();
      write(news, 'Somebody has changed this document meanwhile, so it was not deleted. Look at it before you delete it.');
    } else {
      body.prepend(await failure(response));
    }
  }

  await load();
  shown || await showVersions();
  while (!signal.aborted && !isPast()) {
    await pause(POLL, signal);
    await whenVisible();
    if (!isDeleting) {
      await load().catch(() => {}); // the next poll tries again
    }
  }
}
