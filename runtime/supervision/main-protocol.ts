import { defineProtocol, message, request } from '../messaging/protocol.ts';
import type { ActorPhase, ActorStatus } from './child-spec.ts';

/** State of one actor, as other actors see it. */
export interface ActorHealth {
  name: string;
  phase: ActorPhase;
  /** Error code of its last death, or empty. */
  reason: string;
  restarts: number;
}

/** A change in the state of an actor. */
export interface ActorEvent extends ActorHealth {
  group: string;
}

/** A note passes a little state to an actor's next incarnation. Anything larger belongs in a database. */
export const MAX_NOTE_BYTES = 1 << 20;

/**
 * The requests that the main thread handles. It outlives all actors, so it also keeps one note per actor for the next
 * incarnation. A note holds at most MAX_NOTE_BYTES, replaces the previous one, and is lost when the process exits.
 */
export const mainProtocol = defineProtocol('main', {
  ask: {
    /** The note is stored once the response arrives. A note that is too large is ignored. */
    keep: request<{ note: Uint8Array }, object>('bulk', 1_000),
    status: request<object, { actors: ActorHealth[] }>('control', 1_000),
    kept: request<object, { note: Uint8Array | null }>('control', 1_000),
    /** Whether the process can serve its clients: for one service, or for all if `service` is empty. */
    ready: request<{ service: string }, { isReady: boolean }>('normal', 4_000),
    /** The status of all actors, in start order. */
    actors: request<object, { actors: ActorStatus[] }>('control', 1_000),
  },
  emit: {
    /** An actor changed its phase or restarted. */
    actor: message<ActorEvent>('control'),
  },
});
export type MainProtocol = typeof mainProtocol;
