/**
 * Builds the parts that are out of date. Without arguments it builds all.
 *
 * - `product` is what users install: kernels (wasm/build), bundles (dist/threads), client library (dist/client), web
 *   page (dist/page), type declarations (dist/types), licence notices and the SBOM.
 * - `tests` bundles the programs that tests start dozens of times (dist/one-thread).
 * - `check` checks the types.
 *
 * The argument `kernels` builds only those, which is all that the sources need to run.
 *
 * The steps run one after another, so that a server with 2 GB of memory can build the product, whatever its cores.
 */
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, totalmem } from 'node:os';
import { join } from 'node:path';
import { SOURCES } from '../sources.mjs';
import { bundledPackages } from './bundled-packages.mjs';
import { collectOutlines } from './command-script.mjs';
import { findCommit } from './commit.mjs';
import { findDeclarations } from './declarations.mjs';
import { buildKernels } from './kernels.mjs';
import { licences } from './licences.mjs';
import { checkNamedFiles } from './named-files.mjs';
import { newestMs } from './newest.mjs';
import { patchPackages } from './patched-packages.mjs';
import { runNode } from './run-node.mjs';
import { sbom } from './sbom.mjs';
import { checkClockReads } from './steady-clock.mjs';

const root = join(import.meta.dirname, '../..');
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
/** With this much memory, the type check, which is written in Go, can collect garbage less often. */
const HAS_AMPLE_MEMORY = Math.min(totalmem(), process.constrainedMemory() || Infinity) >= 12e9;
/** The environment without `BUNDLER_SETTINGS`. The type check needs more memory than they allow. */
const COMPILER_ENVIRONMENT = { ...process.env };
/** esbuild is written in Go too. It collects garbage only near this limit, which it may exceed if it must. */
const BUNDLER_SETTINGS = { GOGC: 'off', GOMEMLIMIT: '500MiB' };

const BUILD = {
  async product() {
    const { bundleThreads } = await import('./bundle.mjs');
    const { bundleClient } = await import('./client.mjs');
    const { LIBRARY_FILE } = await import('./library.mjs');
    const { bundlePage } = await import('./page.mjs');
    const { checkRewrittenInputs } = await import('./rewritten-inputs.mjs');
    for (const directory of [types, PROTO]) rmSync(directory, { recursive: true, force: true });
    cpSync(join(root, 'chain/proto'), PROTO, { recursive: true });
    // These two small steps fit beside the kernels.
    const [outlines] = await Promise.all([compile('tsconfig.types.json').then(collectOutlines), buildKernels()]);
    const threads = await bundleThreads(dist, outlines);
    const client = await bundleClient(dist);
    const page = await bundlePage(dist);
    checkRewrittenInputs(threads);
    checkClockReads(root, bundledPackages(threads, { hasKernels: false }));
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
    const { bundleOneThread } = await import('./one-thread.mjs');
    await bundleOneThread(dist);
  },
  check: () => compile('tsconfig.json', HAS_AMPLE_MEMORY ? { GOGC: '300' } : {}),
};

async function compile(project, settings = {}) {
  const parameters = ['node_modules/typescript/bin/tsc', '-p', project, '--checkers', String(CHECKERS)];
  if (!(await runNode(parameters, { ...settings, ...COMPILER_ENVIRONMENT })))
    throw new Error(`${project} does not compile`);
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

/** Scanning the sources takes longer than a unit test, so it is skipped if only the kernels are wanted. */
function findStale(parts) {
  if (parts.length === 0) return [];
  const changedMs = Math.max(...SOURCES.map((source) => newestMs(join(root, source))));
  return parts.filter((part) => newestMs(BUILT[part]) < changedMs);
}

function recordedCommit() {
  return existsSync(COMMIT) ? readFileSync(COMMIT, 'utf8') : undefined;
}

// Set by scripts/prepare.mjs.
if (process.env.POTOROO_BUILD_LATER) process.exit(0);

const parts = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(BUILD);
const stale = findStale(parts.filter((part) => part in BUILD));
const canBuild = existsSync(join(root, 'node_modules/esbuild'));
if (stale.length > 0 && !canBuild) {
  const hasEarlierBuild = stale.every((part) => existsSync(BUILT[part]));
  console.error(hasEarlierBuild ? KEEPING_EARLIER_BUILD : CANNOT_BUILD);
  process.exit(hasEarlierBuild ? 0 : 1);
}
if (canBuild) patchPackages(root);
if (parts.includes('kernels')) await buildKernels();
const commit = parts.includes('product') ? findCommit(root, process.env.POTOROO_COMMIT) : undefined;
for (const [name, value] of Object.entries(BUNDLER_SETTINGS)) process.env[name] ??= value;
for (const part of stale) await buildPart(part);
// Committing changes no source file, so this is checked even when nothing is stale.
if (commit !== undefined && existsSync(BUILT.product) && commit !== recordedCommit()) writeFileSync(COMMIT, commit);
