/** Bundles chain code for places without Node's modules: the page's light client, and `potoroo/client`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { leanPackages } from './lean-packages.mjs';

const root = join(import.meta.dirname, '../..');
const NODE_MODULES = join(root, 'sdk/portable/node.ts');

/** One file replaces all of Node's built-in modules. */
const nodeModules = {
  name: 'node-modules',
  setup({ onResolve }) {
    onResolve({ filter: /^node:/ }, () => ({ path: NODE_MODULES }));
  },
};

/** Imports Buffer where our code uses the global. esbuild's `inject` would make every module depend on it. */
const globalBuffer = {
  name: 'global-buffer',
  setup({ onLoad }) {
    onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const source = readFileSync(path, 'utf8');
      if (!/\bBuffer\b/.test(source) || /^import .*\bBuffer\b/m.test(source)) return undefined;
      return { contents: `${source}\nimport { Buffer } from 'node:buffer';`, loader: 'ts' };
    });
  },
};

/** The esbuild options that replace Node's modules and its global Buffer. */
export const WITHOUT_NODE = { plugins: [nodeModules, globalBuffer, leanPackages] };
