/**
 * Runs before `npm start`, `npm test` and `npm pack`. Installs missing packages and passes its arguments to
 * scripts/build/main.mjs, so that a fresh clone needs no extra command. It imports no packages, because none may be
 * installed yet.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { requireSupportedNode } from '../bin/node-version.js';

const root = dirname(dirname(fileURLToPath(import.meta.url)));

// Progress goes to standard error: standard output belongs to the command that follows.
const options = { cwd: root, stdio: ['ignore', 2, 2] };

/** Whether node_modules matches the lock file. Optional packages, such as those for other platforms, may be absent. */
function isInstalled() {
  const record = join(root, 'node_modules', '.package-lock.json');
  if (!existsSync(record)) return false;
  const installed = JSON.parse(readFileSync(record, 'utf8')).packages;
  const locked = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')).packages;
  return Object.entries(locked).every(([path, { integrity, optional }]) =>
    path in installed ? installed[path].integrity === integrity : path === '' || optional,
  );
}

requireSupportedNode();
if (!isInstalled()) {
  console.error('potoroo: installing packages and building (about half a minute)');
  const client = process.env.npm_execpath;
  const [command, leading] = client ? [process.execPath, [client]] : ['npm', []];
  // npm would build the product alone. The build below overlaps it with the tests.
  const env = { ...process.env, POTOROO_BUILD_LATER: 'true' };
  execFileSync(command, [...leading, 'ci', '--include=dev', '--no-audit', '--no-fund'], { ...options, env });
}
execFileSync(process.execPath, [join(root, 'scripts/build/main.mjs'), ...process.argv.slice(2)], options);
