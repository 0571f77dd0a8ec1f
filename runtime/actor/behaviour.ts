/** How an actor handles and sends messages. `potoroo/actors` exports these types, so they name no package. */
import type { Lane, MessageOf, Protocol, ReplyOf, RequestOf } from '../messaging/protocol.ts';

/** The metadata of a message. */
export interface Envelope {
  /** Name of the actor that sent it. */
  readonly from: string;
  /** The trace context, to be propagated unchanged. Either empty or starting with a W3C trace id. */
  readonly trace: string;
  /** When the request times out, on the monotonic clock. Infinity for a one-way message. */
  readonly deadlineMs: number;
}

/** A handle for sending to another actor. Sending never blocks, and never throws because that actor is down or slow. */
export interface Peer<P extends Protocol> {
  /**
   * Sends a one-way message, at most once. Returns false if it was dropped because the receiver is down or its window
   * and queue are full. The protocol defines whether the sender then slows down or retries.
   */
  tell<K extends keyof P['tell'] & string>(type: K, body: MessageOf<P['tell'][K]>, trace?: string): boolean;
  /**
   * Sends a request and resolves with the reply.
   * @throws CodedError ACTOR_RESTARTED (peer died, or is down), MAILBOX_FULL, DEADLINE_EXCEEDED, or the peer's own.
   */
  ask<K extends keyof P['ask'] & string>(
    type: K,
    body: RequestOf<P['ask'][K]>,
    options?: { timeoutMs?: number; trace?: string },
  ): Promise<ReplyOf<P['ask'][K]>>;
  /** False while the receiver's window is full. Stop accepting work from the network until it is true again. */
  readonly ready: boolean;
}

type Tells<P extends Protocol> = {
  [K in keyof P['tell']]: (body: MessageOf<P['tell'][K]>, envelope: Envelope) => unknown;
};
type Asks<P extends Protocol> = {
  [K in keyof P['ask']]: (
    body: RequestOf<P['ask'][K]>,
    envelope: Envelope,
  ) => ReplyOf<P['ask'][K]> | Promise<ReplyOf<P['ask'][K]>>;
};
export type Listener<Q extends Protocol> = {
  [K in keyof Q['emit']]?: (body: MessageOf<Q['emit'][K]>, envelope: Envelope) => unknown;
};

/**
 * A running actor. Messages in one lane start in order, and by default each is awaited before the next. A higher lane
 * overtakes a lower one between messages and at awaits. An error in a request handler fails that request. An error in
 * the handler of a one-way message or an event crashes the actor.
 */
export interface Behaviour<P extends Protocol, C = unknown> {
  readonly tell: Tells<P>;
  readonly ask: Asks<P>;
  /** Handlers for other actors' events, keyed by the emitter's name. Create them with `listen`. */
  readonly on?: Readonly<Record<string, Listener<Protocol>>>;
  /**
   * How many messages of a lane are handled concurrently. The default is 1. Above that, handlers interleave at awaits.
   */
  readonly parallel?: Partial<Record<Lane, number>>;
  /**
   * Called once after `start`, when all peers are connected. Message delivery begins here, and this is where to request
   * the data that the actor's state is rebuilt from.
   */
  ready?(): void | Promise<void>;
  /** Called after a peer has restarted and reconnected. Messages sent to it earlier may be lost. */
  rebound?(peer: string): void;
  /** Applies a new configuration while the actor runs. If it throws, it must have changed nothing. */
  reconfigure?(config: C): void | Promise<void>;
  /** Releases the actor's resources. If this exceeds the shutdown time, the thread is terminated. */
  stop(): void | Promise<void>;
}

/** Types the handlers of one emitter's events for `Behaviour.on`. */
export function listen<Q extends Protocol>(protocol: Q, handlers: Listener<Q>): Record<string, Listener<Protocol>> {
  return { [protocol.name]: handlers as Listener<Protocol> };
}
