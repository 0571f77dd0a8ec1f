/**
 * Bundles the command, each actor, the other threads, the light client and the actor library into dist/threads/, with
 * the packages that they import. Loading hundreds of modules would double an actor's restart time, and users get
 * exactly the tested package versions.
 */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { binaryBytea } from './binary-bytea.mjs';
import { leanPackages } from './lean-packages.mjs';

const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))));

/** Entry points other than actors, by bundle name. */
const ENTRIES = {
  main: 'cli/main.ts',
  'index-worker': 'actors/pocket/persistence/io/history/index-worker.ts',
  'load-worker': 'local-network/load/load-worker.ts',
  'pin-genesis-process': 'config/pin-genesis-process.ts',
  'verify-worker': 'wasm/ed25519/verify-worker.ts',
  'compiled-code': 'runtime/actor/compiled-code.ts',
  'extension-worker': 'sdk/extension/extension-worker.ts',
  'light-client': 'sdk/light-client.ts',
};

/** The actor library is bundled alone. Sharing code with the command would split it into twenty files for each thread. */
const LIBRARY = { actors: 'runtime/index.ts', 'actors-worker': 'runtime/library/actors-worker.ts' };

/** Packages that load files from their own directory at run time. They are installed as `dependencies`. */
const UNBUNDLED = ['piscina'];

/** The main file of jsonc-parser loads its parts in a way that a bundler cannot follow. */
const MODULES = { 'jsonc-parser': 'jsonc-parser/lib/esm/main.js' };

/** Bundled CommonJS packages need `require` for Node's built-in modules. */
const REQUIRE = `import { createRequire as requireFrom } from 'node:module';
const require = requireFrom(import.meta.url);`;

const BUNDLE = {
  absWorkingDir: root,
  bundle: true,
  platform: 'node',
  target: 'node20',
  alias: MODULES,
  logLevel: 'warning',
};

/** ES modules with shared chunks. */
export const PARTS = { ...BUNDLE, splitting: true, format: 'esm', banner: { js: REQUIRE } };

/** A single script, which V8's code cache can store. See runtime/actor/compiled-code.ts, which defines `moduleUrl`. */
const SCRIPT = {
  ...BUNDLE,
  format: 'cjs',
  // On Node 20, import() fails in a script that was loaded from the code cache. esbuild replaces it with require().
  supported: { 'dynamic-import': false },
  define: { 'import.meta.url': 'moduleUrl' },
  entryNames: '[name]-[hash]',
  outExtension: { '.js': '.cjs' },
};

/** A call of import(). A method named `import` is followed by its body. */
const DYNAMIC_IMPORT = /(?<![\w$.#])import\((?![\w,\s]*\)\s*\{).*/;

/** The name and directory of each actor. An actor is a directory with an index.ts. */
export function actors() {
  return readdirSync(join(root, 'actors'), { recursive: true })
    .filter((file) => /^([^/]+\/){1,2}index\.ts$/.test(file))
    .map(dirname)
    .map((directory) => [basename(directory), `actors/${directory}`]);
}

/** Plugin for generated entry points named `written:NAME`. @param textOf returns the source text for a name */
export function writtenEntries(textOf) {
  return {
    name: 'written-entries',
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /^written:/ }, ({ path }) => ({ path: path.slice('written:'.length), namespace: 'written' }));
      onLoad({ filter: /./, namespace: 'written' }, ({ path }) => ({ contents: textOf(path), resolveDir: root }));
    },
  };
}

/** An actor's entry point, which serves its definition. */
const entryOf = (path) => `import { serveActor } from './runtime/actor/serve-actor.ts';
serveActor(() => import('./${path}/index.ts'), keepCode);`;

/**
 * Writes dist/threads/ and returns esbuild's metafiles. The directory has the same depth as the compiled modules that
 * locate files relative to themselves (wasm/build, verify-worker), so those paths stay valid.
 */
export async function bundleThreads(dist) {
  const directory = join(dist, 'threads');
  // File names contain content hashes, so old files would accumulate.
  rmSync(directory, { recursive: true, force: true });
  return Promise.all([
    bundle({ ...PARTS, outdir: directory, entryPoints: ENTRIES }),
    bundle({ ...PARTS, outdir: directory, entryPoints: LIBRARY, chunkNames: 'actors-[name]-[hash]' }),
    ...actors().map(([name, path]) => bundleScript(directory, name, entryOf(path))),
  ]);
}

/** Bundles this source text into a script, and writes the module that runs the script from the code cache. */
export async function bundleScript(directory, name, source) {
  const options = { ...SCRIPT, outdir: directory, entryPoints: { [name]: `written:${name}` } };
  const made = await bundle(options, [writtenEntries(() => source)]);
  const script = Object.keys(made.outputs).find((file) => file.endsWith('.cjs'));
  const [call] = DYNAMIC_IMPORT.exec(readFileSync(join(root, script), 'latin1')) ?? [];
  if (call !== undefined) throw new Error(`${script} calls import(), which a cached script cannot do: ${call.trim()}`);
  const module = `import { runCompiled } from './compiled-code.js';
runCompiled(new URL('./${basename(script)}', import.meta.url));
`;
  writeFileSync(join(directory, `${name}.js`), module);
  return made;
}

/** Returns esbuild's metafile. */
async function bundle(options, entryPlugins = []) {
  const plugins = [...entryPlugins, leanPackages, binaryBytea];
  const { metafile } = await build({
    ...options,
    plugins,
    external: UNBUNDLED,
    // scripts/build/licences.mjs collects these comments.
    legalComments: 'none',
    // Every thread keeps its source text in memory. Names stay, so that stack traces are readable without source maps.
    minifyWhitespace: true,
    minifySyntax: true,
    lineLimit: 200,
    // Node reads the maps only under --enable-source-maps. They name files and lines, and omit the source text.
    sourcemap: true,
    sourcesContent: false,
    metafile: true,
  });
  return metafile;
}
