import type { Logger } from 'pino';
import type { MetricObjectWithValues, MetricValue, Registry } from 'prom-client';
import type { Clock } from '../clock.ts';
import type { MessageOf, Protocol } from '../messaging/protocol.ts';
import type { Random } from '../random.ts';
import type { Tracer } from '../tracing/span.ts';
import type { Behaviour, Peer } from './behaviour.ts';
import type { HandlerLimit, HangDetector } from './dispatch/hang-detector.ts';
import type { Layer, LayerHost } from './layer.ts';

export * from './behaviour.ts';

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
  /** Collects the metrics of the threads that respond in time. Available only to an actor that declares `observes`. */
  observe(timeoutMs: number): Promise<Observation[]>;
  /** Present only if tracing is enabled. */
  readonly tracer?: Tracer | undefined;
  /** Sets how far this actor may exceed the supervisor's memory limits, for data whose size it bounds itself. */
  reserveMemory?(bytes: number): void;
  /** Returns a detector for handlers that the actor calls by itself. The actor must stop it. */
  watchHandlers?(limit: HandlerLimit): HangDetector;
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

/** What an actor module exports as `default`. */
export interface ActorDefinition<P extends Protocol, C> {
  readonly protocol: P;
  /** The actors to which this one sends messages or requests. */
  readonly uses: readonly Protocol[];
  /** Peers whose events it listens to. */
  readonly listens: readonly Protocol[];
  /** True if it may collect the metrics of all other threads (`Context.observe`). */
  readonly observes?: boolean;
  /** True if a sample of a message says nothing about it. The quarantine then reads every message in full. */
  readonly hasOpaqueBodies?: boolean;
  /** A node's own actors have none, because they wait for as long as their database is unreachable. */
  readonly handlerLimit?: HandlerLimit;
  /** Called once, before `start`. */
  readonly createLayer?: ((host: LayerHost) => Layer) | undefined;
  /** Creates the actor. Peers may be down or not connected yet, so contact them in `ready`. */
  start(context: Context<P, C>): Behaviour<P, C> | Promise<Behaviour<P, C>>;
}

/** Types an actor's definition; C is the shape of its configuration. */
export function defineActor<P extends Protocol, C>(definition: ActorDefinition<P, C>): ActorDefinition<P, C> {
  return definition;
}
