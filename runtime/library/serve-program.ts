import { serveActor } from '../actor/serve-actor.ts';
import { forwardConsole } from '../logging/console.ts';
import { type ActorSource, loadActor } from './load-actor.ts';
import { throwCopy } from './values/errors.ts';

/** Runs a program's actor on this worker thread. @param started called once the actor is ready */
export function serveProgram(importModule: ActorSource['importModule'], started?: () => void): void {
  forwardConsole();
  // Node.js would lose the message of a DOMException, and all fields if one of them cannot be cloned.
  process.on('uncaughtExceptionMonitor', () => {
    if (process.listenerCount('uncaughtException') === 0) process.once('uncaughtException', throwCopy);
  });
  serveActor((start) => loadActor(start, { importModule, ownsThread: true }), started);
}
