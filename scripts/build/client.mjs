/**
 * Builds the client library into dist/client/, for `potoroo/client` and the package `potoroo-client`. It imports
 * nothing from outside that directory.
 *
 * A user's bundler cannot tell that a schema or a codec is free of side effects, so it can only leave out whole files.
 * Each of our modules therefore gets its own file, and package.json declares that none has side effects. Vite reads
 * only the root package.json of an installed package, so its `sideEffects` lists the sources and the other bundles.
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { build } from 'esbuild';
import { OLDEST_BROWSERS } from './browsers.mjs';
import { writtenEntries } from './bundle.mjs';
import { WITHOUT_NODE } from './portable.mjs';

const root = join(import.meta.dirname, '../..');
const ENTRY = 'sdk/client.ts';
/** The outputs of the entry points that exist only to split the bundle. */
const UNUSED = 'unused-';

const embeddedKernels = {
  name: 'embedded-kernels',
  setup({ onResolve }) {
    onResolve({ filter: /\/kernel\.ts$/ }, ({ path, resolveDir }) =>
      path === '#wasm/kernel.ts' || join(resolveDir, path) === join(root, 'wasm/kernel.ts')
        ? { path: join(root, 'sdk/portable/kernel.ts') }
        : undefined,
    );
  },
};

/** Writes dist/client/ and returns esbuild's metafile. The kernels must already be built. */
export async function bundleClient(dist) {
  const directory = join(dist, 'client');
  const kernels = ['ed25519', 'hash', 'trie'].map((name) => [
    name,
    readFileSync(join(root, `wasm/build/${name}.plain.wasm`), 'base64'),
  ]);
  const bundle = (entryPoints) =>
    build({
      ...WITHOUT_NODE,
      plugins: [embeddedKernels, writtenEntries((path) => `import './${path}';`), ...WITHOUT_NODE.plugins],
      absWorkingDir: root,
      entryPoints: { index: ENTRY, ...entryPoints },
      outdir: directory,
      // esbuild would make every module depend on a defined object, so this is a string.
      define: { KERNELS_JSON: JSON.stringify(JSON.stringify(Object.fromEntries(kernels))) },
      bundle: true,
      splitting: true,
      format: 'esm',
      target: OLDEST_BROWSERS,
      legalComments: 'none',
      // Minifying would remove the annotations that mark calls as pure. The user's bundler minifies.
      logLevel: 'warning',
      metafile: true,
      write: false,
    });

  // esbuild puts two modules into one file only if the same entry points reach them.
  const { inputs } = (await bundle({})).metafile;
  const modules = Object.keys(inputs).filter((path) => /^(?!node_modules\/).*\.ts$/.test(path) && path !== ENTRY);
  const { metafile, outputFiles } = await bundle(
    Object.fromEntries(modules.map((path, index) => [`${UNUSED}${index}`, `written:${path}`])),
  );
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  for (const { path, contents } of outputFiles) if (!basename(path).startsWith(UNUSED)) writeFileSync(path, contents);
  writeFileSync(join(directory, 'package.json'), `${JSON.stringify({ type: 'module', sideEffects: false })}\n`);
  return metafile;
}
