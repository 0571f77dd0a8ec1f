/**
 * Runs before `npm start`, `npm test` and `npm pack`. Installs missing packages and passes its arguments to
 * scripts/build/main.mjs, so that a fresh clone needs no extra command. It imports no packages, because none may be
 * installed yet.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import './check-platform.mjs';

const root = join(import.meta.dirname, '..');

// Progress goes to standard error: standard output belongs to the command that follows.
const options = { cwd: root, stdio: ['ignore', 2, 2] };

/** Whether node_modules matches the lock file. @param isNeeded says which optional packages must not be absent */
function isInstalled(isNeeded = () => false) {
  const record = join(root, 'node_modules', '.package-lock.json');
  if (!existsSync(record)) return false;
  const installed = JSON.parse(readFileSync(record, 'utf8')).packages;
  const locked = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')).packages;
  return Object.entries(locked).every(([path, entry]) =>
    path in installed
      ? installed[path].integrity === entry.integrity
      : path === '' || (entry.optional && !isNeeded(entry)),
  );
}

function isForThisPlatform({ os, cpu, libc }) {
  if (!os?.includes(process.platform) || !cpu?.includes(process.arch)) return false;
  return libc?.includes(process.report.getReport().header.glibcVersionRuntime ? 'glibc' : 'musl') ?? true;
}

/** Returns whether `npm ci` succeeded. */
function install(...flags) {
  const client = process.env.npm_execpath;
  const [command, leading] = client ? [process.execPath, [client]] : ['npm', []];
  const parameters = [...leading, 'ci', '--include=dev', '--no-audit', '--no-fund', ...flags];
  // npm would build the product while it still holds the memory of the installation.
  const env = { ...process.env, POTOROO_BUILD_LATER: 'true' };
  const { error, status } = spawnSync(command, parameters, { ...options, env });
  if (error) throw error;
  return status === 0;
}

if (!isInstalled()) {
  console.error('potoroo: installing packages and building (about a minute)');
  // The lock file has no URLs, so npm would make two requests even for a package that is in its cache.
  // Offline, it leaves out an optional package that the cache lacks, and reports no error.
  const isFromCache = install('--offline', '--silent') && isInstalled(isForThisPlatform);
  if (!isFromCache && !install()) process.exit(1);
}
const build = spawnSync(process.execPath, [join(root, 'scripts/build/main.mjs'), ...process.argv.slice(2)], options);
if (build.signal !== null) console.error(`potoroo: the build was ended by ${build.signal}`);
process.exitCode = build.status ?? 1;
