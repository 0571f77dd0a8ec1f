/**
 * Compiles the kernels that its arguments name, such as `hash.simd.wasm`. kernels.mjs runs it as a process, because the
 * allocator would keep the memory of these threads for the rest of the build.
 */
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { Piscina } from 'piscina';
import { generateField } from '../../wasm/assembly/ed25519/generate.mjs';

const root = join(import.meta.dirname, '../..');

/** Each thread has to load and warm up its own compiler, which takes 300 MB. */
const MAX_THREADS = 2;

/** The task of a thread. Returns the compiler's messages, and whether it has failed. */
export default async function compileKernel(file) {
  const { default: asc } = await import('assemblyscript/asc');
  const [kernel, build] = file.split('.');
  const parameters = [`wasm/assembly/${kernel}.ts`, '--config', 'asconfig.json', '--target', build, '--baseDir', root];
  const { error, stderr } = await asc.main([...parameters, '--outFile', join('wasm', 'build', file)]);
  return { messages: error ? `${stderr}${file}: ${error.message}\n` : String(stderr), hasFailed: Boolean(error) };
}

if (import.meta.main) {
  generateField();
  const threads = Math.min(MAX_THREADS, availableParallelism());
  const pool = new Piscina({ filename: import.meta.filename, minThreads: threads, maxThreads: threads });
  const results = await Promise.all(process.argv.slice(2).map((file) => pool.run(file)));
  await pool.destroy();
  for (const { messages, hasFailed } of results) {
    // The compiler also emits a harmless note about its last optimisation pass.
    if (hasFailed || messages.includes('WARNING')) process.stderr.write(messages);
    if (hasFailed) process.exitCode = 1;
  }
}
