import type { Behaviour } from '../actor/actor.ts';
import { type ActorEvent, MAX_NOTE_BYTES, type MainProtocol } from '../actor/main-protocol.ts';
import type { Protocol } from '../messaging/protocol.ts';
import type { Child } from './child.ts';
import type { ActorStatus } from './child-spec.ts';

/** The main thread's handlers for `mainProtocol`. It keeps one note per actor. */
export function mainBehaviour(status: () => ActorStatus[]): Behaviour<Protocol> {
  const notes = new Map<string, Uint8Array>();
  const behaviour: Behaviour<MainProtocol> = {
    tell: {},
    ask: {
      keep({ note }, { from }) {
        // Copy the note, because it is a view into a whole frame.
        if (note.byteLength <= MAX_NOTE_BYTES) notes.set(from, Uint8Array.from(note));
        return {};
      },
      status: () => ({
        actors: status().map(({ name, phase, restarts, lastDeath }) => ({
          name,
          phase,
          restarts,
          reason: lastDeath?.code ?? '',
        })),
      }),
      actors: () => ({ actors: status() }),
      kept: (_body, { from }) => ({ note: notes.get(from) ?? null }),
    },
    stop: () => undefined,
  };
  return behaviour as unknown as Behaviour<Protocol>;
}

/** Detects changes in the state of the actors. */
export class ActorWatch {
  readonly #told = new Map<string, string>();

  /** Returns the changes since the last call. */
  news(actors: readonly Child[]): ActorEvent[] {
    return actors.flatMap(({ spec: { name }, group, phase, incarnation, lastDeath }) => {
      const state = `${phase} ${incarnation}`;
      if (this.#told.get(name) === state) return [];
      this.#told.set(name, state);
      return [
        { name, group: group.name, phase, restarts: Math.max(0, incarnation - 1), reason: lastDeath?.code ?? '' },
      ];
    });
  }
}
