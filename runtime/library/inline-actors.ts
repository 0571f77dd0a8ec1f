import type { Load } from '../actor/serve-control.ts';
import { InlineThread } from '../supervision/threads/inline-thread.ts';
import type { Threads } from '../supervision/threads/thread.ts';
import { loadActor } from './load-actor.ts';

/** Loads a program's actor on the calling thread. */
export function loadInline(actor: unknown): Load {
  return (start) => loadActor(start, { importModule: async () => ({ default: actor }), ownsThread: false });
}

/** Runs the actors for which `loadOf` has a loader on the calling thread, and all others on `threads`. */
export function withInlineActors(threads: Threads, loadOf: (name: string) => Load | undefined): Threads {
  return {
    ...threads,
    create(start, options) {
      const load = loadOf(start.name);
      return load
        ? new InlineThread(start, options, { load, started: () => undefined })
        : threads.create(start, options);
    },
  };
}
