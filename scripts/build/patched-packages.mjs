/**
 * Edits installed packages in node_modules, so that the bundles and the tests, which run from their sources, get the same
 * code. The original of an edited file stays beside it, for the day that its edit changes.
 */
import { existsSync, globSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isSteady, useSteadyClock } from './steady-clock.mjs';

/** Applies patches/ and the steady clock, unless that has been done. */
export function patchPackages(root) {
  const patch = readFileSync(join(root, 'patches/postgres.patch'), 'utf8');
  edit(join(root, 'node_modules/postgres/src/connection.js'), (source) => applyPatch(source, patch));
  const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'));
  for (const directory of Object.keys(packages).filter(isSteady)) {
    const cwd = join(root, directory, 'dist/src');
    for (const file of globSync('**/*.js', { cwd })) edit(join(cwd, file), useSteadyClock);
  }
}

function edit(path, change) {
  const original = `${path}.original`;
  const current = readFileSync(path, 'utf8');
  const source = existsSync(original) ? readFileSync(original, 'utf8') : current;
  const changed = change(source);
  if (changed === current) return;
  replaceFile(original, source);
  replaceFile(path, changed);
}

/** An interruption leaves no half of a file, and other hard links to it keep their contents. */
function replaceFile(path, text) {
  const temporary = `${path}.${process.pid}`;
  writeFileSync(temporary, text);
  renameSync(temporary, path);
}

/** Applies a unified diff of one file. A hunk may have moved, but its lines must occur unchanged, and only once. */
export function applyPatch(source, patch) {
  const [, ...hunks] = patch.split(/^@@ .*\n/m);
  if (hunks.length === 0) throw new Error('A file in patches/ has no hunks. Write it with: diff -u');
  // With a line break before both texts, a hunk matches only whole lines.
  let text = `\n${source}`;
  for (const hunk of hunks) {
    const before = hunk.replace(/^(\+.*\n|[ -])/gm, '');
    const after = hunk.replace(/^(-.*\n|[ +])/gm, '');
    const parts = text.split(`\n${before}`);
    if (parts.length !== 2) throw new Error(`A package has changed. Update this hunk in patches/:\n${hunk}`);
    text = parts.join(`\n${after}`);
  }
  return text.slice(1);
}
