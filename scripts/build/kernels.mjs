/**
 * Compiles the WebAssembly kernels, wasm/assembly/NAME.ts, into wasm/build/NAME.BUILD.wasm, if they are out of date.
 * The build is reproducible, and wasm/kernels.sha256 records its digests. Run directly, this script
 * fails if they differ. `--write` updates the file.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { newestMs } from './newest.mjs';
import { runNode } from './run-node.mjs';

const root = join(import.meta.dirname, '../..');
const output = join(root, 'wasm', 'build');
const digestsFile = join(root, 'wasm', 'kernels.sha256');

/** Kernels and their builds: the plain build runs everywhere, and relaxed SIMD speeds up multiplication. */
const KERNELS = {
  ed25519: ['plain', 'simd', 'relaxed'],
  hash: ['plain', 'simd'],
  trie: ['plain', 'simd'],
};

const COMPILER = join(import.meta.dirname, 'compile-kernels.mjs');
/** The compiler is itself WebAssembly. By default, V8 optimizes far more of it than pays off in one build. */
const OPTIMIZE_LATER = '--wasm-tiering-budget=100000000';

const files = Object.entries(KERNELS).flatMap(([kernel, builds]) => builds.map((build) => `${kernel}.${build}.wasm`));

/** Compiles the kernels that are older than their sources. @throws after the compiler has printed its errors */
export async function buildKernels() {
  const sources = [join(root, 'wasm', 'assembly'), join(root, 'asconfig.json'), COMPILER, import.meta.filename];
  const changedMs = Math.max(...sources.map(newestMs));
  const stale = files.filter((file) => newestMs(join(output, file)) < changedMs);
  if (stale.length === 0) return;
  mkdirSync(output, { recursive: true });
  if (!(await runNode([OPTIMIZE_LATER, COMPILER, ...stale]))) throw new Error('the kernels do not compile');
}

function digests() {
  const line = (file) => {
    const digest = createHash('sha256')
      .update(readFileSync(join(output, file)))
      .digest('hex');
    return `${digest}  ${file}\n`;
  };
  return files.map(line).join('');
}

if (import.meta.main) {
  await buildKernels();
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
