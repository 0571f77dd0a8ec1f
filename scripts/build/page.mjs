/**
 * Bundles the web page into dist/page/: index.html, and assets with content hashes in their names. Each asset also gets
 * a gzipped copy, so that the node does not have to compress it. The node fills the chain's name into index.html.
 * The script and the style of benchmark reports go there too.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, extname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { OLDEST_BROWSERS } from './browsers.mjs';
import { leanPackages } from './lean-packages.mjs';
import { WITHOUT_NODE } from './portable.mjs';
import { withoutDescriptions } from './without-descriptions.mjs';

const root = join(import.meta.dirname, '../..');
const sources = join(root, 'web');
const kernels = join(root, 'wasm', 'build');

/** The kernels that the light client needs: signatures and tries. */
const KERNEL = /^(?:ed25519|trie)\.\w+\.wasm$/;

/** Writes dist/page/ and returns esbuild's metafiles. The kernels must already be built. */
export async function bundlePage(dist) {
  const directory = join(dist, 'page');
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });

  /** Copies a file that is not part of a bundle and returns its new name. */
  const copy = (path) => {
    const bytes = readFileSync(path);
    const digest = createHash('sha256').update(bytes).digest('hex').slice(0, 8);
    const extension = extname(path);
    const name = `${basename(path, extension)}-${digest}${extension}`;
    writeFileSync(join(directory, name), bytes);
    return name;
  };
  const metafiles = [];
  /** Returns the names of the bundles, in the order of their entries. */
  const bundle = async (entryPoints, options) => {
    const { metafile } = await build({
      absWorkingDir: root,
      entryPoints,
      outdir: directory,
      entryNames: '[name]-[hash]',
      bundle: true,
      minify: true,
      format: 'esm',
      target: OLDEST_BROWSERS,
      legalComments: 'none',
      // The node does not serve the maps, so the bundles do not link to them.
      sourcemap: 'external',
      sourcesContent: false,
      logLevel: 'warning',
      metafile: true,
      ...options,
    });
    metafiles.push(metafile);
    const outputs = Object.entries(metafile.outputs);
    return entryPoints.map((entry) => basename(outputs.find(([, { entryPoint }]) => entryPoint === entry)[0]));
  };

  const kernelNames = readdirSync(kernels).filter((file) => KERNEL.test(file));
  const [lightClient] = await bundle(['web/light-client/worker.ts'], {
    define: {
      KERNELS: JSON.stringify(Object.fromEntries(kernelNames.map((file) => [file, copy(join(kernels, file))]))),
    },
    ...WITHOUT_NODE,
  });
  const [wallet] = await bundle(['web/wallet/main.tsx'], { entryNames: 'wallet-[hash]', ...WITHOUT_NODE });
  const [plot] = await bundle(['web/components/charts/plot.ts']);
  const [SCRIPT, STYLE] = await bundle(['web/main.tsx', 'web/style/page.css'], {
    define: { LIGHT_CLIENT: JSON.stringify(lightClient), WALLET: JSON.stringify(wallet), PLOT: JSON.stringify(plot) },
    plugins: [leanPackages, withoutDescriptions],
  });
  const names = { SCRIPT, STYLE };
  const html = readFileSync(join(sources, 'index.html'), 'utf8');
  writeFileSync(
    join(directory, 'index.html'),
    html.replaceAll(/\b(?:SCRIPT|STYLE)\b/g, (name) => `assets/${names[name]}`),
  );
  for (const file of readdirSync(directory).filter((name) => !/\.(?:map|html)$/.test(name))) {
    writeFileSync(join(directory, `${file}.gz`), gzipSync(readFileSync(join(directory, file)), { level: 9 }));
  }
  // load/report/html.ts copies these two into each report, so they have fixed names and carry their licence notice.
  await bundle(['load/report/browser/report.ts', 'load/report/browser/report.css'], {
    entryNames: '[name]',
    format: 'iife',
    banner: { js: '/* Includes uPlot. Copyright (c) Leon Sorokin. MIT License: https://github.com/leeoniya/uPlot */' },
  });
  return metafiles;
}
