// The list of collections. It costs the nodes nothing, because they maintain the numbers of documents.

import { make, write } from '../shared/dom.js';
import { encoded } from '../shared/names.js';
import { here, request, sourceOf } from '../shared/nodes.js';
import { changeLog, follow } from './changes.js';
import { isPast, momentButton, momentQuery } from './moment.js';
import { count, failure, heading, loading } from './parts.js';
import { keptDocuments } from './removal.js';

const MAX_SHOWN = 200;

export async function showCollections(root, { signal }) {
  const body = make('tbody');
  const search = make('input', { type: 'search', placeholder: 'Find a collection', 'aria-label': 'Find a collection', hidden: true, input: () => render() });
  const source = make('p', { class: 'source' });
  const log = changeLog();
  const panel = make('section', { class: 'panel' }, loading());
  root.replaceChildren(heading([], momentButton(), make('a', { class: 'button', href: '#/new' }, 'New document')), keptDocuments(undefined, () => load()).element, panel, log.element);
  let collections = [];

  function render() {
    const found = collections.filter(({ name }) => name.toLowerCase().includes(search.value.trim().toLowerCase()));
    search.hidden = collections.length < 10;
    body.replaceChildren(...found.slice(0, MAX_SHOWN).map(({ name, count: documents }) => make('tr', {},
      make('td', {}, make('a', { href: encoded`#/data/${name}` + momentQuery() }, name)), make('td', { class: 'number' }, documents === null ? 'many' : count.format(documents)))));
    write(more, found.length > MAX_SHOWN ? `${count.format(found.length - MAX_SHOWN)} more. Search for them by name.` : '');
  }

  const more = make('p', { class: 'quiet' });
  const table = make('table', {}, make('thead', {}, make('tr', {}, make('th', {}, 'Collection'), make('th', { class: 'number' }, 'Documents'))), body);
  const empty = make('div', { class: 'empty' },
    make('h2', {}, 'There are no documents yet.'),
    make('p', {}, 'Create one here, or import a file. In a clone of the repository, which has a small example:'),
    make('pre', {}, `dotnet run --project src/RestReplicas.Local -- import http/books.csv --to ${here} --collection books --id id`),
    make('p', {}, 'With restreplicas installed:'),
    make('pre', {}, `restreplicas import FILE --to ${here} --collection NAME`));

  async function load() {
    const response = await request(`/v1${momentQuery()}`, { signal });
    if (!response.ok) {
      panel.replaceChildren(await failure(response, load));
      return undefined;
    }

    ({ collections } = await response.json());
    render();
    write(source, sourceOf(response));
    panel.replaceChildren(...collections.length ? [search, table, more, source] : [empty]);
    return response.headers.get('Replica-Position');
  }

  const position = await load();
  isPast() || await follow('/v1', position ?? 'now', signal, async (changes, isMore) => {
    log.add(changes, isMore);
    await load();
  });
}
