import { serveActor } from '../actor/serve-actor.ts';
import { forwardConsole } from '../logging/console.ts';
import { type ActorSource, loadActor } from './load-actor.ts';

/** Runs a program's actor on this worker thread. @param started called once the actor is ready */
export function serveProgram(importModule: ActorSource['importModule'], started?: () => void): void {
  forwardConsole();
  serveActor((start) => loadActor(start, { importModule, ownsThread: true }), started);
}
