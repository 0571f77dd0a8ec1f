/**
 * Bundles the packages that compiled sources import into dist/node_modules, where Node resolves them first. Tests start
 * hundreds of processes and threads, and each would otherwise spend half of its time loading up to 700 modules.
 */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { PARTS, writtenEntries } from './bundle.mjs';
import { PATCHES, patchedPackages } from './patched-packages.mjs';

/**
 * Built-in modules, browser-only packages, packages that load their own files, and packages that esbuild resolves
 * differently.
 */
const UNBUNDLED = /^(node:|potoroo[/-]|buffer\/$|piscina$|playwright-core$|jsonc-parser$)/;

/** An import of a package, as the compiler emits it. */
const IMPORT = /^(?:import|export|\}).*? from ["']([^"'.$][^"']*)["'];|import\('([^'.$][^']*)'\)/gm;

/** CommonJS packages can export names that are not valid in an import. */
const IDENTIFIER = /^(?!__esModule$)[\w$]+$/;

/** Property tests draw the same values in every run, unless SEED is set, so that they never fail at random. */
const SETUP = {
  'fast-check': `import { configureGlobal } from 'fast-check'; configureGlobal({ seed: Number(process.env.SEED ?? 1) });`,
};

/** Writes dist/node_modules/ unless it is up to date. */
export async function bundlePackages(root, dist) {
  const directory = join(dist, 'node_modules');
  // A test may hold the text of a program that imports other packages.
  const modules = importedBy(dist).filter((module) => existsSync(join(root, 'node_modules', packageOf(module))));
  const lock = readFileSync(join(root, 'package-lock.json'));
  const made = createHash('sha256')
    .update(lock)
    .update(JSON.stringify([modules, SETUP, PATCHES]))
    .digest('hex');
  const record = join(directory, 'made-of');
  if (existsSync(record) && readFileSync(record, 'utf8') === made) return;
  rmSync(directory, { recursive: true, force: true });
  const names = new Map(await Promise.all(modules.map(async (module) => [module, Object.keys(await import(module))])));
  await build({
    ...PARTS,
    entryPoints: Object.fromEntries(modules.map((module) => [fileOf(module), `written:${module}`])),
    outdir: directory,
    outExtension: { '.js': '.mjs' },
    chunkNames: 'chunks/[hash]',
    // Resolve the same files as Node does.
    conditions: [],
    plugins: [
      patchedPackages,
      writtenEntries((module) => {
        const exported = names.get(module).filter((name) => IDENTIFIER.test(name));
        return `export { ${exported} } from '${module}'; ${SETUP[module] ?? ''}`;
      }),
    ],
  });
  for (const name of new Set(modules.map(packageOf))) {
    const parts = modules.filter((module) => packageOf(module) === name);
    const exports = parts.map((part) => [`.${part.slice(name.length)}`, `.${fileOf(part).slice(name.length)}.mjs`]);
    writeFileSync(
      join(directory, name, 'package.json'),
      JSON.stringify({ name, exports: Object.fromEntries(exports) }),
    );
  }
  writeFileSync(record, made);
}

/** The package modules that the compiled sources import, sorted. */
function importedBy(dist) {
  const modules = new Set();
  for (const file of readdirSync(dist, { recursive: true })) {
    if (!file.endsWith('.js') || /^(threads|one-thread|client|page|node_modules)\b/.test(file)) continue;
    for (const [, bound, loaded] of readFileSync(join(dist, file), 'utf8').matchAll(IMPORT))
      modules.add(bound ?? loaded);
  }
  return [...modules].filter((module) => !UNBUNDLED.test(module)).sort();
}

function packageOf(module) {
  return /^(@[^/]+\/)?[^/]+/.exec(module)[0];
}

/** Where a module is written, without its extension. */
function fileOf(module) {
  return module === packageOf(module) ? `${module}/index` : module.replace(/\.m?js$/, '');
}
