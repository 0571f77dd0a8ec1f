/** Bundles chain code for places without Node's modules: the page's light client, and `potoroo/client`. */
import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { leanPackages } from './lean-packages.mjs';

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const NODE_MODULES = join(root, 'sdk/portable/node.ts');

/** One file replaces all of Node's built-in modules. */
const nodeModules = {
  name: 'node-modules',
  setup({ onResolve }) {
    onResolve({ filter: /^node:/ }, () => ({ path: NODE_MODULES }));
  },
};

const embeddedKernels = {
  name: 'embedded-kernels',
  setup({ onResolve }) {
    onResolve({ filter: /\/kernel\.ts$/ }, ({ path, resolveDir }) =>
      resolve(resolveDir, path) === join(root, 'wasm/kernel.ts')
        ? { path: join(root, 'sdk/portable/kernel.ts') }
        : undefined,
    );
  },
};

/** The esbuild options that replace Node's modules and its global Buffer. */
export const WITHOUT_NODE = { inject: [NODE_MODULES], plugins: [nodeModules, leanPackages] };

/** Writes `potoroo/client` as one module without imports, and returns esbuild's metafile. The kernels must already be built. */
export async function bundleClient(outfile) {
  const kernels = ['ed25519', 'hash', 'trie'].map((name) => [
    name,
    readFileSync(join(root, `wasm/build/${name}.plain.wasm`), 'base64'),
  ]);
  const { metafile } = await build({
    ...WITHOUT_NODE,
    plugins: [embeddedKernels, ...WITHOUT_NODE.plugins],
    absWorkingDir: root,
    entryPoints: ['sdk/client.ts'],
    outfile,
    define: { KERNELS: JSON.stringify(Object.fromEntries(kernels)) },
    bundle: true,
    format: 'esm',
    target: 'es2022',
    legalComments: 'none',
    // Names stay, so that stack traces are readable. The user's bundler shortens them.
    minifyWhitespace: true,
    minifySyntax: true,
    lineLimit: 200,
    logLevel: 'warning',
    metafile: true,
  });
  return metafile;
}
