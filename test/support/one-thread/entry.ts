/**
 * The `potoroo` command with all actors on its main thread. Each worker thread interprets and compiles its own copy of
 * the code, and a test ends before that pays off. scripts/build/one-thread.mjs bundles this file, for tests only.
 */
import { runCommandLine } from '#cli/run.ts';
import type { Load } from '#runtime/actor/serve-control.ts';
import { meterThread } from '#runtime/actor/vitals/node-meters.ts';
import { createLog } from '#runtime/logging/logging.ts';
import { InlineThread } from '#runtime/supervision/threads/inline-thread.ts';
import { workerThreads } from '#runtime/supervision/threads/thread.ts';

/** @param keepCode writes V8's code cache, unless there is a valid one */
export async function runOnOneThread(actors: Readonly<Record<string, Load>>, keepCode: () => void): Promise<void> {
  let isCodeKept = false;
  workerThreads.create = (start, options) =>
    new InlineThread(start, options, {
      load: actors[start.name]!,
      meterThread,
      createLog,
      started() {
        // When rpc is ready, the code that starts a node has been compiled.
        if (isCodeKept || start.name !== 'rpc') return;
        isCodeKept = true;
        keepCode();
      },
    });
  // The growth of the process cannot be blamed on one actor.
  delete workerThreads.residentBytes;
  if (process.argv[2] === 'host') (await import('./host.ts')).hostNodes();
  else await runCommandLine();
}
