/**
 * Compiles the WebAssembly kernels, wasm/assembly/NAME.ts, into wasm/build/NAME.BUILD.wasm, if they are out of date.
 * The build is reproducible, and wasm/kernels.sha256 records its digests. Run directly, this script
 * fails if they differ. `--write` updates the file.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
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

const files = Object.entries(KERNELS).flatMap(([kernel, builds]) => builds.map((build) => ({ kernel, build })));
const fileOf = ({ kernel, build }) => `${kernel}.${build}.wasm`;

/**
 * Compiles in this process, because starting the compiler takes longer than compiling a kernel. @throws compiler errors
 */
async function compile({ kernel, build }) {
  const { default: asc } = await import('assemblyscript/asc');
  const parameters = [`wasm/assembly/${kernel}.ts`, '--config', 'asconfig.json', '--target', build, '--baseDir', root];
  const outFile = join('wasm', 'build', fileOf({ kernel, build }));
  const { error, stderr } = await asc.main([...parameters, '--outFile', outFile]);
  const messages = stderr.toString();
  if (error) throw new Error(`${messages}${kernel}, ${build}: ${error.message}`);
  // Print warnings only. The compiler also emits a harmless note about its last optimisation pass.
  if (messages.includes('WARNING')) process.stderr.write(messages);
}

/** Compiles the kernels that are older than their sources. @throws compiler errors */
export async function buildKernels() {
  mkdirSync(output, { recursive: true });
  generateField();
  const sources = [join(root, 'wasm', 'assembly'), join(root, 'asconfig.json'), fileURLToPath(import.meta.url)];
  const changedMs = Math.max(...sources.map(newestMs));
  const stale = files.filter((file) => newestMs(join(output, fileOf(file))) < changedMs);
  for (const file of stale) await compile(file);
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
