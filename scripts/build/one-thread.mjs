/**
 * Bundles the programs that tests start. The main one is the command with all actors on one thread:
 * test/support/one-thread/entry.ts.
 */
import { rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { actors, bundleScript, PARTS } from './bundle.mjs';
import { leanPackages } from './lean-packages.mjs';

/** The bundles of the product that the command expects beside itself. */
const NEIGHBOURS = ['compiled-code', 'index-worker', 'load-worker', 'pin-genesis-process', 'verify-worker'];

/** Tests start these dozens of times. Unbundled, they would spend most of their time loading modules. */
const PROGRAMS = [
  'actors/pocket/persistence/testing/restorer.ts',
  'test/support/networks/run-localnet.ts',
  'test/support/networks/stand-in-node.ts',
];

/** Writes dist/one-thread/. */
export async function bundleOneThread(dist) {
  const directory = join(dist, 'one-thread');
  const loaders = actors().map(([name, path]) => `'${name}': () => import('./${path}/index.ts')`);
  const source = `import { runOnOneThread } from './test/support/one-thread/entry.ts';
runOnOneThread({ ${loaders} }, keepCode);`;
  rmSync(directory, { recursive: true, force: true });
  await bundleScript(directory, 'main', source);
  await build({
    ...PARTS,
    entryPoints: PROGRAMS,
    entryNames: '[name]',
    outdir: directory,
    external: ['piscina'],
    plugins: [leanPackages],
  });
  for (const name of NEIGHBOURS) symlinkSync(`../threads/${name}.js`, join(directory, `${name}.js`));
}
