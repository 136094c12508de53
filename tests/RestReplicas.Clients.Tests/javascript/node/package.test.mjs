// The package as it is built, and its declarations.
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { same } from '../support/checks.mjs';
import { loadClient } from '../support/environment.mjs';
import { test } from '../support/test.mjs';

const REPOSITORY = fileURLToPath(new URL('../../../../', import.meta.url));
const PACKAGE = path.join(REPOSITORY, 'src', 'RestReplicas.JavaScript');
const DECLARATIONS = fs.readFileSync(path.join(PACKAGE, 'restreplicas.d.ts'), 'utf8');

/**
 * @param {string} program
 * @param {string[]} given
 */
function run(program, ...given) {
  return execFileSync(program, given, { cwd: REPOSITORY, encoding: 'utf8' }).trim();
}

test("The package has the release's version, in its name and in its manifest", async () => {
  const isClone = fs.existsSync(path.join(REPOSITORY, '.git'));
  const version = `1.0.${isClone ? run('git', 'rev-list', '--count', 'HEAD') : 0}`;
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'package-'));
  try {
    const file = run(process.execPath, path.join(PACKAGE, 'pack.js'), folder);
    same(file, path.join(folder, `restreplicas-${version}.tgz`));
    same(JSON.parse(run('tar', '-xzOf', file, 'package/package.json')).version, version);
  } finally {
    fs.rmSync(folder, { recursive: true });
  }
});

test('Both entry points export exactly the declared functions and classes', async () => {
  const declared = Array.from(DECLARATIONS.matchAll(/^export (?:function|class) (\w+)/gm), ([, name]) => name);
  for (const entry of ['restreplicas.js', 'node.js']) {
    same(Object.keys(await loadClient(entry)).sort(), [...new Set(declared)].sort(), entry);
  }
});

test('ProblemType has exactly the problems of the manual', async () => {
  const page = fs.readFileSync(path.join(REPOSITORY, 'docs/reference/problem-types.md'), 'utf8');
  const rows = page.match(/^\| \d.*/gm) ?? [];
  const documented = rows.flatMap(row => row.split('|')[2].match(/[a-z-]+/g) ?? []);
  const declared = /type ProblemType =([^;]+)/.exec(DECLARATIONS)?.[1].match(/[a-z-]+/g);
  same(declared?.sort(), [...new Set(documented)].sort());
});
