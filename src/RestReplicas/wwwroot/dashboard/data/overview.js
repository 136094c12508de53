// @ts-check
// The first page about data: all collections, and their latest changes.

import { make, replace, write } from '../shared/dom.js';
import { here } from '../shared/nodes.js';
import { CollectionLinks, readCollections } from './collections.js';
import { Updates } from './live.js';
import { attempt, busy, heading, momentButton, newDocumentLink } from './parts.js';

/** @import { Page } from './address.js' */

/**
 * @param {HTMLElement} root
 * @param {Page} page
 */
export async function showOverview(root, page) {
  const links = new CollectionLinks();
  const updates = new Updates();
  const source = make('p', { class: 'source' });
  const content = make('section', { class: 'overview' }, busy('Loading …'));
  replace(root, heading([], page, momentButton(), newDocumentLink('')), content, updates.log.element);

  /** @type {string | undefined} */
  let position;
  const load = () => attempt(content, async () => {
    const { collections, reader } = await readCollections(page);
    position = reader.position;
    links.show(page, collections);
    write(source, reader.source);
    if (!collections.length) {
      replace(content, firstSteps());
    } else if (!links.element.isConnected) {
      replace(content, links.element, source);
    }
  });

  await load();
  await updates.follow(page, position, { load, rows: () => 0 });
}

function firstSteps() {
  const example = `import http/books.csv --to ${here} --collection books --id id`;
  return make('div', { class: 'panel empty' },
    make('h3', {}, 'There are no documents yet.'),
    make('p', {}, 'Create one here, or import a file. In a clone of the repository, which has a small example:'),
    make('pre', {}, `dotnet run --project src/RestReplicas.Local -- ${example}`),
    make('p', {}, 'With restreplicas installed:'),
    make('pre', {}, `restreplicas import FILE --to ${here} --collection NAME`));
}
