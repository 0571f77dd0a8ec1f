/** The entry point of a thread that `supervise` starts. */
import { serveActor } from '../actor/serve-actor.ts';
import { forwardConsole } from '../logging/console.ts';
import { loadActor } from './load-actor.ts';

forwardConsole();
serveActor(loadActor);
