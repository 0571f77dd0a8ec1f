/**
 * Builds the parts that are out of date. Without arguments it builds all, at the same time.
 *
 * - `product` is what users install: kernels (wasm/build), bundles (dist/threads), client library (dist/client), web
 *   page (dist/page), type declarations (dist/types), licence notices and the SBOM.
 * - `tests` compiles every source file into dist, for tests, benchmarks and the generated docs.
 * - `check` checks the types. `npm test` leaves it out, because it takes longer than compiling.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, totalmem } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { SOURCES } from '../sources.mjs';
import { bundledPackages } from './bundled-packages.mjs';
import { findCommit } from './commit.mjs';
import { findDeclarations } from './declarations.mjs';
import { licences } from './licences.mjs';
import { checkNamedFiles } from './named-files.mjs';
import { newestMs } from './newest.mjs';
import { sbom } from './sbom.mjs';

const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))));
const dist = join(root, 'dist');
const types = join(dist, 'types');

/** Where users' scripts find the protobuf files, in the package and in a checkout. */
const PROTO = join(root, 'actors/pocket/chain/proto');

/** Marker files that record when each part was last built. */
const BUILT = { product: join(dist, '.product'), tests: join(dist, '.built'), check: join(dist, '.checked') };

/** Read by runtime/io/process/build-commit.ts. */
const COMMIT = join(dist, 'threads', 'commit.txt');

const KEEPING_EARLIER_BUILD =
  'potoroo: keeping the earlier build, because the development packages are missing (npm ci)';
const CANNOT_BUILD = `potoroo: cannot build, because the development packages are not installed.
In a checkout, run: npm ci --include=dev
npm omits these packages when it installs from Git with --global. Build the package first, then install it:
  npm install --global "./$(npm pack --silent git+URL)"`;

/**
 * Replaces the generated protobuf types in the libraries' declarations, because users do not have @bufbuild/protobuf.
 */
const IBC_MESSAGE_TYPE = `/** One of ibc-go's messages, with the fields of its .proto file in camel case. */
export type IbcMessage = { readonly $typeName: string; readonly [field: string]: unknown };
`;

/** The compiler's default is four. Each checker repeats the work on shared types, so it needs a core to itself. */
const CHECKERS = Math.min(4, Math.ceil(availableParallelism() / 2));
/** With this much memory, the compiler and esbuild, which are written in Go, can collect garbage less often. */
const AMPLE_MEMORY_BYTES = 12e9;

const BUILD = {
  async product() {
    const { bundleThreads } = await import('./bundle.mjs');
    const { bundleClient } = await import('./client.mjs');
    const { buildKernels } = await import('./kernels.mjs');
    const { LIBRARY_FILE } = await import('./library.mjs');
    const { bundlePage } = await import('./page.mjs');
    const { checkRewrittenInputs } = await import('./rewritten-inputs.mjs');
    for (const directory of [types, PROTO]) rmSync(directory, { recursive: true, force: true });
    cpSync(join(root, 'chain/proto'), PROTO, { recursive: true });
    const kernels = buildKernels();
    const [threads, client, page] = await Promise.all([
      bundleThreads(dist),
      kernels.then(() => bundleClient(dist)),
      kernels.then(() => bundlePage(dist)),
      compile('tsconfig.types.json'),
    ]);
    checkRewrittenInputs(threads);
    checkNamedFiles(root, join(dist, 'threads'));
    writeFileSync(join(dist, 'threads', 'LICENSES.txt'), licences(root, bundledPackages(threads)));
    const library = threads.filter(({ outputs }) => Object.keys(outputs).some((path) => LIBRARY_FILE.test(path)));
    writeFileSync(join(dist, 'actors-licenses.txt'), licences(root, bundledPackages(library, { hasKernels: false })));
    writeFileSync(join(dist, 'client', 'LICENSES.txt'), licences(root, bundledPackages([client])));
    writeFileSync(join(dist, 'page', 'LICENSES.txt'), licences(root, bundledPackages(page)));
    writeFileSync(join(dist, 'sbom.cdx.json'), sbom(root, bundledPackages([...threads, client, ...page])));
    writeFileSync(join(types, 'chain/ibc/messages.d.ts'), IBC_MESSAGE_TYPE);
    keepDeclarationsOf(['runtime/index.d.ts', 'sdk/client.d.ts', 'sdk/light-client.d.ts']);
    // With `node16`, TypeScript would refuse ES module declarations in a CommonJS project, although Node.js can require
    // the libraries.
    writeFileSync(join(types, 'package.json'), '{ "type": "commonjs", "imports": { "#*.ts": "./*.d.ts" } }\n');
  },
  async tests() {
    // Outputs of deleted sources must not stay: the test runner and Node would still find them.
    const kept = [
      'threads',
      'client',
      'page',
      'types',
      'sbom.cdx.json',
      'actors-licenses.txt',
      '.product',
      '.checked',
      '.tsbuildinfo',
      'node_modules',
    ];
    for (const name of existsSync(dist) ? readdirSync(dist) : []) {
      if (!kept.includes(name)) rmSync(join(dist, name), { recursive: true });
    }
    await compile('tsconfig.json', '--noCheck', '--incremental', 'false');
    const { bundlePackages } = await import('./packages.mjs');
    const { bundleOneThread } = await import('./one-thread.mjs');
    await Promise.all([bundlePackages(root, dist), bundleOneThread(dist)]);
  },
  check: () => compile('tsconfig.json', '--noEmit'),
};

/**
 * The native compiler is six times faster. The `typescript` package is installed only because dependency-cruiser needs
 * its API.
 */
async function compile(project, ...flags) {
  const tsc = join(root, 'node_modules/typescript-native/bin/tsc');
  const parameters = [tsc, '-p', project, '--checkers', String(CHECKERS), ...flags];
  const [code] = await once(spawn(process.execPath, parameters, { cwd: root, stdio: 'inherit' }), 'exit');
  if (code !== 0) throw new Error(`${project} does not compile`);
}

/** A failure lets the other parts finish. */
async function buildPart(part) {
  console.error(`potoroo: building (${part})`);
  // A build that fails halfway must not count as an earlier build.
  rmSync(BUILT[part], { force: true });
  try {
    await BUILD[part]();
    writeFileSync(BUILT[part], '');
  } catch (error) {
    console.error(`potoroo: the build failed (${part}): ${error.message}`);
    process.exitCode = 1;
  }
}

/** Deletes the declaration files that the libraries' public types do not refer to. */
function keepDeclarationsOf(libraries) {
  const needed = findDeclarations(types, libraries);
  for (const entry of readdirSync(types, { recursive: true })) {
    const file = join(types, entry);
    if (file.endsWith('.d.ts') && !needed.has(file)) rmSync(file);
  }
}

function recordedCommit() {
  return existsSync(COMMIT) ? readFileSync(COMMIT, 'utf8') : undefined;
}

// Set by scripts/prepare.mjs.
if (process.env.POTOROO_BUILD_LATER) process.exit(0);

const changedMs = Math.max(...SOURCES.map((source) => newestMs(join(root, source))));
const defaultParts = process.env.npm_command === 'test' ? ['product', 'tests'] : Object.keys(BUILD);
const parts = process.argv.length > 2 ? process.argv.slice(2) : defaultParts;
const stale = parts.filter((part) => newestMs(BUILT[part]) < changedMs);
if (stale.length > 0 && !existsSync(join(root, 'node_modules/esbuild'))) {
  const hasEarlierBuild = stale.every((part) => existsSync(BUILT[part]));
  console.error(hasEarlierBuild ? KEEPING_EARLIER_BUILD : CANNOT_BUILD);
  process.exit(hasEarlierBuild ? 0 : 1);
}
const commit = findCommit(root, process.env.POTOROO_COMMIT);
if (Math.min(totalmem(), process.constrainedMemory() || Infinity) >= AMPLE_MEMORY_BYTES) process.env.GOGC ??= '300';
await Promise.all(stale.map(buildPart));
// Committing changes no source file, so this is checked even when nothing is stale.
const hasProduct = parts.includes('product') && existsSync(BUILT.product);
if (hasProduct && commit !== undefined && commit !== recordedCommit()) writeFileSync(COMMIT, commit);
