/** Bundles the tests' build of the command, which runs all actors on one thread: test/support/one-thread/entry.ts. */
import { rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { actors, bundleScript } from './bundle.mjs';

/** The bundles of the product that the command expects beside itself. */
const NEIGHBOURS = ['compiled-code', 'index-worker', 'load-worker', 'pin-genesis-process', 'verify-worker'];

/** Writes dist/one-thread/. */
export async function bundleOneThread(dist) {
  const directory = join(dist, 'one-thread');
  const loaders = actors().map(([name, path]) => `'${name}': () => import('./${path}/index.ts')`);
  const source = `import { runOnOneThread } from './test/support/one-thread/entry.ts';
runOnOneThread({ ${loaders} }, keepCode);`;
  rmSync(directory, { recursive: true, force: true });
  await bundleScript(directory, 'main', source);
  for (const name of NEIGHBOURS) symlinkSync(`../threads/${name}.js`, join(directory, `${name}.js`));
}
