/** The tracing settings that all threads of a process share. */
export interface TracingOptions {
  /** One number in shared memory, which may change at any time: the fraction of traces that are sampled. */
  readonly sample: Float64Array;
  /** Eight hex digits that identify this process. */
  readonly process: string;
  /**
   * One number in shared memory: the time since the epoch at which the monotonic clock was zero, in µs. This is more
   * precise than the wall clock. A thread that notices a step of the wall clock sets it again for all.
   */
  readonly epochUs: Float64Array;
}

/** A piece of work that belongs to a trace. */
export interface Span {
  /** 32 hex digits. */
  readonly trace: string;
  /** 16 hex digits, like the parent's id. The parent's id is empty for a root span. */
  readonly id: string;
  readonly parent: string;
  readonly actor: string;
  /** For a message, this is the message name. */
  readonly name: string;
  /** µs since the epoch. */
  readonly start_us: number;
  readonly end_us: number;
  /** The error code if it failed, otherwise empty. */
  readonly error: string;
  readonly about: SpanAttributes;
}

/** The spans that one thread, or all threads, recorded in an interval. */
export interface Recorded {
  readonly spans: Span[];
  /** The number of spans dropped because the buffer was full. */
  readonly dropped: number;
}

export type SpanAttributes = Readonly<Record<string, string | number>>;

/** Lets an actor record spans in addition to those of its messages. */
export interface Tracer {
  /** False while no trace is sampled. Check it before you compute trace ids. */
  isOn(): boolean;
  /**
   * Records work that has just ended.
   * @param trace 32 hex digits. A trace that is not sampled costs only one comparison.
   * @param isRoot true for the span that is the parent of all other work of this trace in this process
   */
  note(work: { trace: string; name: string; sinceNs: bigint; isRoot?: boolean; about?: SpanAttributes }): void;
  /** Collects the spans of all threads since the last call. Available only to an actor that declares `observes`. */
  collect(): Promise<Recorded>;
}

/** The length of the trace id in a message's context. A dash and the id of the parent span may follow it. */
const TRACE_DIGITS = 32;

/** The trace id of a context, without the span id. It is the same on all nodes. */
export function traceOf(context: string): string {
  return context.slice(0, TRACE_DIGITS);
}

/** The span id in a context, or an empty string. */
export function parentIn(context: string): string {
  return context.slice(TRACE_DIGITS + 1);
}
