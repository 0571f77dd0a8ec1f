/** Applies patches/postgres.patch to the driver while it is bundled. node_modules stays as npm installed it. */
import { readFileSync } from 'node:fs';

const PATCH_FILE = 'patches/postgres.patch';
export const POSTGRES_PATCH = readFileSync(new URL(`../../${PATCH_FILE}`, import.meta.url), 'utf8');

export const patchedPostgres = {
  name: 'patched-postgres',
  setup({ onLoad }) {
    onLoad({ filter: /[\\/]postgres[\\/]src[\\/]connection\.js$/ }, ({ path }) => ({
      contents: applyPatch(readFileSync(path, 'utf8'), POSTGRES_PATCH),
    }));
  },
};

/** Applies a unified diff of one file. A hunk may have moved, but its lines must occur unchanged, and only once. */
export function applyPatch(source, patch) {
  const [, ...hunks] = patch.split(/^@@ .*\n/m);
  if (hunks.length === 0) throw new Error(`${PATCH_FILE} has no hunks. Write it with: diff -u`);
  // With a line break before both texts, a hunk matches only whole lines.
  let text = `\n${source}`;
  for (const hunk of hunks) {
    const before = hunk.replace(/^(\+.*\n|[ -])/gm, '');
    const after = hunk.replace(/^(-.*\n|[ +])/gm, '');
    const parts = text.split(`\n${before}`);
    if (parts.length !== 2) throw new Error(`The driver has changed. Update this hunk of ${PATCH_FILE}:\n${hunk}`);
    text = parts.join(`\n${after}`);
  }
  return text.slice(1);
}
