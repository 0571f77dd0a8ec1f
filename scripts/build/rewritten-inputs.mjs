/** esbuild silently skips a plugin whose filter matches nothing, as happens when an update of a package moves a file. */
import { LEAN_INPUTS } from './lean-packages.mjs';

/** The package has other builds, which are not patched. */
const PATCHED = /\/postgres\/src\/connection\.js$/;

/** @throws if a rewrite or a patch has applied to no input of esbuild's metafiles */
export function checkRewrittenInputs(metafiles) {
  const paths = metafiles.flatMap(({ inputs }) => Object.keys(inputs));
  const patterns = [...LEAN_INPUTS, PATCHED];
  const unmatched = patterns.filter((pattern) => !paths.some((path) => pattern.test(path)));
  if (unmatched.length === 0) return;
  const advice = 'Update or remove its rewrite in lean-packages.mjs or patched-packages.mjs';
  throw new Error(`A package has changed. ${advice}. No bundled file matches:\n${unmatched.join('\n')}`);
}
