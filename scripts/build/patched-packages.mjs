/** Applies the files in patches/ to packages while they are bundled. node_modules stays as npm installed it. */
import { readFileSync } from 'node:fs';

const readPatch = (name) => readFileSync(new URL(`../../patches/${name}.patch`, import.meta.url), 'utf8');

export const PATCHES = [{ filter: /[\\/]postgres[\\/]src[\\/]connection\.js$/, patch: readPatch('postgres') }];

export const patchedPackages = {
  name: 'patched-packages',
  setup({ onLoad }) {
    for (const { filter, patch } of PATCHES) {
      onLoad({ filter }, ({ path }) => ({ contents: applyPatch(readFileSync(path, 'utf8'), patch) }));
    }
  },
};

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
