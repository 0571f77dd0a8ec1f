/**
 * Compiles the WebAssembly kernels, wasm/assembly/NAME.ts, into wasm/build/NAME.BUILD.wasm, if they are out of date.
 * The build is reproducible, and wasm/kernels.sha256 records its digests. Run directly, this script
 * fails if they differ. `--write` updates the file.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { Piscina } from 'piscina';
import { generateField } from '../../wasm/assembly/ed25519/generate.mjs';
import { newestMs } from './newest.mjs';

const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))));
const output = join(root, 'wasm', 'build');
const digestsFile = join(root, 'wasm', 'kernels.sha256');

/** Kernels and their builds: the plain build runs everywhere, and relaxed SIMD speeds up multiplication. */
const KERNELS = {
  ed25519: ['plain', 'simd', 'relaxed'],
  hash: ['plain', 'simd'],
  trie: ['plain', 'simd'],
};

const COMPILER = join(root, 'scripts/build/compile-kernel.mjs');
/** Each thread has to load and warm up its own compiler, so more would gain little. */
const MAX_THREADS = 2;
/** The compiler is itself WebAssembly. By default, V8 optimizes far more of it than pays off in one build. */
const OPTIMIZE_LATER = '--wasm-tiering-budget=100000000';

const files = Object.entries(KERNELS).flatMap(([kernel, builds]) => builds.map((build) => ({ kernel, build })));
const fileOf = ({ kernel, build }) => `${kernel}.${build}.wasm`;

/** Compiles the kernels that are older than their sources. @throws compiler errors */
export async function buildKernels() {
  mkdirSync(output, { recursive: true });
  generateField();
  const sources = [
    join(root, 'wasm', 'assembly'),
    join(root, 'asconfig.json'),
    COMPILER,
    fileURLToPath(import.meta.url),
  ];
  const changedMs = Math.max(...sources.map(newestMs));
  const stale = files.filter((file) => newestMs(join(output, fileOf(file))) < changedMs);
  if (stale.length === 0) return;
  setFlagsFromString(OPTIMIZE_LATER);
  const threads = Math.min(MAX_THREADS, availableParallelism());
  const pool = new Piscina({ filename: COMPILER, minThreads: threads, maxThreads: threads });
  const compile = async (file) => {
    const messages = await pool.run({ ...file, root, outFile: join('wasm', 'build', fileOf(file)) });
    // Print warnings only. The compiler also emits a harmless note about its last optimisation pass.
    if (messages.includes('WARNING')) process.stderr.write(messages);
  };
  await Promise.all(stale.map(compile)).finally(() => pool.destroy());
}

function digests() {
  const line = (file) => {
    const digest = createHash('sha256')
      .update(readFileSync(join(output, fileOf(file))))
      .digest('hex');
    return `${digest}  ${fileOf(file)}\n`;
  };
  return files.map(line).join('');
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  if (process.argv.includes('--write')) {
    writeFileSync(digestsFile, digests());
  } else if (readFileSync(digestsFile, 'utf8') !== digests()) {
    console.error(
      `The kernels do not match wasm/kernels.sha256. If the change is intended, run \`npm run kernels\`.\n${digests()}`,
    );
    process.exit(1);
  } else {
    console.error(`kernels: ${files.length} builds, as recorded`);
  }
}
