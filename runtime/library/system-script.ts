/** Loads the supervisor in the built library, where it is a script of its own (scripts/build/library.mjs). */
import { existsSync } from 'node:fs';
import { Script } from 'node:vm';
import { type BundledScript, runCompiled, runScript, shareCompiled } from '../actor/compiled-code.ts';
import { bundledError } from '../bundled-error.ts';
import { CodedError } from '../coded-error.ts';
import { timers } from '../timers.ts';

/**
 * @param urls undefined if a program has bundled this module as CommonJS, which has no `import.meta.url`
 * @param importScript imports the supervisor's script, in a way that a bundler or a test runner can follow
 */
export async function loadSystem(
  urls: { readonly system: URL; readonly worker: URL } | undefined,
  importScript: () => Promise<{ default: BundledScript }>,
): Promise<unknown> {
  if (!urls) throw bundledError();
  const { system, worker } = urls;
  const shared = { CodedError, timers };
  // A compiled script runs in the thread's first context. In a test runner's own, its objects would look foreign.
  const isFirstContext = Script instanceof Object;
  // The file is absent if a program has bundled this module.
  if (!isFirstContext || !existsSync(system)) return runScript((await importScript()).default, system, shared);
  shareCompiled(worker);
  return runCompiled(system, { shared });
}
