// Builds the package into artifacts/packages, or into the folder that is named, and prints the file's path. Its version
// is the release's: 1.0 and the number of commits, as in Directory.Build.targets. A committed file cannot hold that.

import { execSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { fileURLToPath } from 'node:url';

const source = path.dirname(fileURLToPath(import.meta.url));
const destination = path.resolve(process.argv[2] ?? path.join(source, '../../artifacts/packages'));
const manifest = JSON.parse(fs.readFileSync(path.join(source, 'package.json'), 'utf8'));
const version = releaseVersion();

const copy = fs.mkdtempSync(path.join(os.tmpdir(), 'restreplicas-'));
try {
  for (const name of manifest.files) {
    fs.cpSync(path.join(source, name), path.join(copy, name), { recursive: true });
  }

  fs.writeFileSync(path.join(copy, 'package.json'), JSON.stringify({ ...manifest, version }, null, 2));
  fs.mkdirSync(destination, { recursive: true });
  const env = { ...process.env, npm_config_pack_destination: destination };
  execSync('npm pack --loglevel error', { cwd: copy, env });
} finally {
  fs.rmSync(copy, { recursive: true });
}

console.log(path.join(destination, `${manifest.name}-${version}.tgz`));

/** @param {string} command */
function git(command) {
  return execSync(`git ${command}`, { cwd: source, encoding: 'utf8', stdio: 'pipe' }).trim();
}

function releaseVersion() {
  try {
    if (git('rev-parse --is-shallow-repository') === 'true') {
      console.error('This clone is shallow, so the version, which counts commits, is too low. '
        + "Run 'git fetch --unshallow', and pack again.");
    }

    return `1.0.${git('rev-list --count HEAD')}`;
  } catch {
    console.error(`Git cannot count the commits here, so the version is ${manifest.version}.`);
    return manifest.version;
  }
}
