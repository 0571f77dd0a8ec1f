/** What a program sees of its actors. These types are public, so they name no package. */
import type { CodedError } from '../../coded-error.ts';

/** Receives log lines in place of standard error. A pino logger and `console` both fit. */
export type Logger = Record<'debug' | 'info' | 'warn' | 'error', (fields: LogFields, message: string) => unknown>;

export interface LogFields {
  /** The actor that wrote the line, or `main` for the supervisor. */
  actor: string;
  err?: Error;
  [field: string]: unknown;
}

/** Durations, counted as Prometheus counts them. */
export interface Histogram {
  count: number;
  sumMs: number;
  /** Each includes the ones before it. Longer durations than the last `upToMs` are only in `count`. */
  buckets: { upToMs: number; count: number }[];
}

/** All but the memory figures are totals since the actor was added. They never go down. */
export interface ActorMetrics {
  cpuMs: number;
  /** The used heap, including garbage, as of the last heartbeat. 0 while it is down. */
  heapBytes: number;
  /** The same for its buffers and WebAssembly memory. */
  externalBytes: number;
  /** The handlers that threw or rejected. */
  errors: number;
  /** From a call to the beginning of its handler. A call is counted when its handler ends. */
  waiting: Histogram;
  /** From the beginning of a handler to its end, including what it awaits. */
  running: Histogram;
}

/** The context of the tracing channel `potoroo.actors.call`. */
export interface CallEvent {
  /** The actor, pool or spawned module that is called. */
  readonly actor: string;
  /** The name of the method or message. */
  readonly method: string;
  /** True for a `tell`, which has no `asyncStart` and no `asyncEnd`. */
  readonly isOneWay: boolean;
  result?: unknown;
  error?: unknown;
}

/** The argument of `onCrash`, and the message of the channel `potoroo.actors.crash`. */
export interface CrashEvent {
  /** The actor, or the instance of a pool. */
  name: string;
  error: CodedError;
  willRestart: boolean;
}
