import type { Logger } from 'pino';
import type { MetricObjectWithValues, MetricValue, Registry } from 'prom-client';
import type { Clock } from '../clock.ts';
import type { Lane, MessageOf, Protocol, ReplyOf, RequestOf } from '../messaging/protocol.ts';
import type { Random } from '../random.ts';
import type { Tracer } from '../tracing/span.ts';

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

/** Everything that the runtime provides to an actor. */
export interface Context<P extends Protocol, C> {
  readonly name: string;
  /** The number of this instance of the actor, starting at 1. A higher number means a restart. */
  readonly incarnation: number;
  readonly config: C;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** Metrics of this actor; telemetry collects them and adds the label `actor`. */
  readonly metrics: Registry;
  /** Returns the handle of an actor listed in the definition's `uses`. */
  peer<Q extends Protocol>(protocol: Q): Peer<Q>;
  /** Sends an event to every actor that listens to it. */
  emit<K extends keyof P['emit'] & string>(type: K, body: MessageOf<P['emit'][K]>, trace?: string): void;
  /** Collects the metrics of all running threads. Available only to an actor that declares `observes`. */
  observe(): Promise<Observation[]>;
  /** Present only if tracing is enabled. */
  readonly tracer?: Tracer | undefined;
  /** Sets how far this actor may exceed the supervisor's memory limits, for data whose size it bounds itself. */
  reserveMemory?(bytes: number): void;
  /** Crashes this actor when its state cannot safely continue. It takes no further message, and is restarted. */
  fail(error: unknown): void;
}

/** Metrics of one thread, in prom-client's JSON form (`Registry.getMetricsAsJSON`). */
export interface Observation {
  readonly actor: string;
  /** The incarnation that produced these metrics. Counters restart at 0 in the next one. */
  readonly incarnation: number;
  readonly metrics: MetricObjectWithValues<MetricValue<string>>[];
}

type Tells<P extends Protocol> = {
  [K in keyof P['tell']]: (body: MessageOf<P['tell'][K]>, envelope: Envelope) => void | Promise<void>;
};
type Asks<P extends Protocol> = {
  [K in keyof P['ask']]: (
    body: RequestOf<P['ask'][K]>,
    envelope: Envelope,
  ) => ReplyOf<P['ask'][K]> | Promise<ReplyOf<P['ask'][K]>>;
};
export type Listener<Q extends Protocol> = {
  [K in keyof Q['emit']]?: (body: MessageOf<Q['emit'][K]>, envelope: Envelope) => void | Promise<void>;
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

/** What an actor module exports as `default`. */
export interface ActorDefinition<P extends Protocol, C> {
  readonly protocol: P;
  /** The actors to which this one sends messages or requests. */
  readonly uses: readonly Protocol[];
  /** Peers whose events it listens to. */
  readonly listens: readonly Protocol[];
  /** True if it may collect the metrics of all other threads (`Context.observe`). */
  readonly observes?: boolean;
  /** Creates the actor. Peers may be down or not connected yet, so contact them in `ready`. */
  start(context: Context<P, C>): Behaviour<P, C> | Promise<Behaviour<P, C>>;
}

/** Types an actor's definition; C is the shape of its configuration. */
export function defineActor<P extends Protocol, C>(definition: ActorDefinition<P, C>): ActorDefinition<P, C> {
  return definition;
}
