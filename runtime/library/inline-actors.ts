import { InlineThread } from '../supervision/threads/inline-thread.ts';
import type { Threads } from '../supervision/threads/thread.ts';
import { loadActor } from './load-actor.ts';

/** Runs these actors, by name, on the calling thread, and all others on `threads`. */
export function withInlineActors(threads: Threads, actors: ReadonlyMap<string, unknown>): Threads {
  return {
    ...threads,
    create(start, options) {
      if (!actors.has(start.name)) return threads.create(start, options);
      const source = { importModule: async () => ({ default: actors.get(start.name) }), ownsThread: false };
      return new InlineThread(start, options, { load: (own) => loadActor(own, source), started: () => undefined });
    },
  };
}
