/** Bundles the operator into dist/main.js. esbuild and the shared packages come from the repository's root. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { PARTS } from '../scripts/build/bundle.mjs';
import { bundledPackages } from '../scripts/build/bundled-packages.mjs';
import { licences } from '../scripts/build/licences.mjs';

const root = PARTS.absWorkingDir;
const dist = join(root, 'operator', 'dist');

rmSync(dist, { recursive: true, force: true });
const { metafile } = await build({
  ...PARTS,
  splitting: false,
  entryPoints: ['operator/main.ts'],
  outdir: dist,
  legalComments: 'none',
  minifyWhitespace: true,
  lineLimit: 200,
  metafile: true,
});
const packages = bundledPackages([metafile]);
// The operator has no WebAssembly kernel.
packages.delete('node_modules/assemblyscript');
writeFileSync(join(dist, 'LICENSES.txt'), licences(root, packages));
