/** What all threads of a process must agree on to record traces. */
export interface TracingOptions {
  /** Part of the traces that are recorded, above 0, to 1. */
  readonly sample: number;
  /** Eight hex digits that tell this process from others. */
  readonly process: string;
  /** Time since the epoch at the zero of the monotonic clock, µs: finer than the clock of the day. */
  readonly epochUs: number;
}

/** A piece of work that belongs to a trace. */
export interface Span {
  /** 32 hex digits. */
  readonly trace: string;
  /** 16 hex digits, as that of its parent; that one is empty at the root. */
  readonly id: string;
  readonly parent: string;
  readonly actor: string;
  /** Of a message, its name. */
  readonly name: string;
  /** µs since the epoch. */
  readonly start_us: number;
  readonly end_us: number;
  /** Code of the error that it ended with, else empty. */
  readonly error: string;
  readonly about: SpanFacts;
}

/** What a thread, or all of them, recorded in a while. */
export interface Recorded {
  readonly spans: Span[];
  /** Those that there was no room for. */
  readonly dropped: number;
}

export type SpanFacts = Readonly<Record<string, string | number>>;

/** What an actor may note besides its messages, where traces are recorded. */
export interface Tracer {
  /**
   * Notes work that has just ended.
   * @param trace 32 hex digits; one that is not recorded costs a comparison
   * @param isRoot true for what all other work of this trace in this process is part of
   */
  note(work: { trace: string; name: string; sinceNs: bigint; isRoot?: boolean; about?: SpanFacts }): void;
  /** What was recorded since the last call, in every thread. Only for an actor that declares `observes`. */
  collect(): Promise<Recorded>;
}

/** Digits of a trace in the context that messages carry; a dash and the span that they are part of may follow. */
const TRACE_DIGITS = 32;

/** The trace of a context, without the span: the same on all nodes. */
export function traceOf(context: string): string {
  return context.slice(0, TRACE_DIGITS);
}

/** The span that a context names, else empty. */
export function parentIn(context: string): string {
  return context.slice(TRACE_DIGITS + 1);
}
