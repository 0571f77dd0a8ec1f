import { serveThread } from '../actor/serve-thread.ts';
import { forwardConsole } from '../logging/console.ts';
import { createLazyLog } from '../logging/lazy-log.ts';
import { keepCodeSoon } from './keep-code.ts';
import { type ActorSetup, type ImportModule, loadActor } from './load-actor.ts';
import { loadModule } from './spawn/thread/load-module.ts';
import { throwCopy } from './values/errors.ts';

/** Runs a program's actor on this worker thread. @param keepCode stores the compiled code of the built library */
export function serveProgram(importModule: ImportModule, keepCode = (): void => undefined): void {
  forwardConsole();
  // Node.js would lose the message of a DOMException, and all fields if one of them cannot be cloned.
  process.on('uncaughtExceptionMonitor', () => {
    if (process.listenerCount('uncaughtException') === 0) process.once('uncaughtException', throwCopy);
  });
  serveThread({
    load: (start) => ((start.config as ActorSetup).isSpawned ? loadModule : loadActor)(start, importModule),
    createLog: createLazyLog,
    started: () => keepCodeSoon(keepCode),
    stopped: keepCode,
  });
}
