import type { Clock } from '../clock.ts';
import { MIN_STEP_MS } from '../util/wall-clock.ts';
import { parentIn, type Recorded, type Span, type SpanAttributes, type TracingOptions, traceOf } from './span.ts';

/** The limit of spans waiting for collection, which happens once a second. Further spans are dropped and counted. */
const MAX_WAITING = 8_192;
/** The digits of a trace id that decide whether it is sampled. All nodes use the same ones. */
const DECIDING_DIGITS = 8;

/** A message that is being handled. */
export interface OpenSpan {
  /** The trace context for messages that its handler sends. */
  readonly context: string;
  end(error: string): void;
}

/** Records the spans of one thread. */
export class SpanRecorder {
  readonly #actor: string;
  readonly #clock: Clock;
  readonly #options: TracingOptions;
  /** The prefix of the span ids of this incarnation. */
  readonly #prefix: string;
  #count = 0;
  /** Their times are monotonic until they are taken. */
  #spans: Span[] = [];
  #dropped = 0;

  /** @param prefix eight hex digits that are unique to this incarnation of the thread */
  constructor(actor: string, clock: Clock, prefix: string, options: TracingOptions) {
    this.#actor = actor;
    this.#clock = clock;
    this.#prefix = prefix;
    this.#options = options;
  }

  isOn(): boolean {
    return this.#options.sample[0]! > 0;
  }

  /** Call before a message's handler runs. @param sentUs when the message was sent, on the monotonic clock */
  begin(context: string, name: string, sentUs: number): OpenSpan | undefined {
    if (!this.isOn()) return undefined;
    const trace = traceOf(context);
    if (!this.#isRecorded(trace)) return undefined;
    const id = this.#nextId();
    const parent = parentIn(context) || this.#root(trace);
    const startUs = this.#nowUs();
    const about = { waited_us: Math.max(0, startUs - sentUs) };
    const end = (error: string): void => this.#keep({ trace, id, parent, name, start_us: startUs, error, about });
    return { context: `${trace}-${id}`, end };
  }

  note(work: { trace: string; name: string; sinceNs: bigint; isRoot?: boolean; about?: SpanAttributes }): void {
    const { trace, name, sinceNs, isRoot = false, about = {} } = work;
    if (!this.#isRecorded(trace)) return;
    const [id, parent] = isRoot ? [this.#root(trace), ''] : [this.#nextId(), this.#root(trace)];
    const startUs = Number(sinceNs / 1_000n);
    this.#keep({ trace, id, parent, name, start_us: startUs, error: '', about });
  }

  /** Returns the spans recorded since the last call, and the number that were dropped. */
  take(): Recorded {
    const epochUs = this.#readEpochUs();
    const spans = this.#spans.map((span) => ({
      ...span,
      start_us: epochUs + span.start_us,
      end_us: epochUs + span.end_us,
    }));
    const recorded = { spans, dropped: this.#dropped };
    this.#spans = [];
    this.#dropped = 0;
    return recorded;
  }

  #isRecorded(trace: string): boolean {
    const limit = this.#options.sample[0]! * 16 ** DECIDING_DIGITS;
    return trace !== '' && Number.parseInt(trace.slice(0, DECIDING_DIGITS), 16) < limit;
  }

  /** All spans of a trace in this process share one root span, whose id every thread can compute. */
  #root(trace: string): string {
    return this.#options.process + trace.slice(-DECIDING_DIGITS);
  }

  #nextId(): string {
    this.#count = (this.#count + 1) % 2 ** 32;
    return this.#prefix + this.#count.toString(16).padStart(8, '0');
  }

  #readEpochUs(): number {
    const { epochUs } = this.#options;
    const measuredUs = this.#clock.now() * 1_000 - this.#nowUs();
    if (Math.abs(measuredUs - epochUs[0]!) > MIN_STEP_MS * 1_000) epochUs[0] = measuredUs;
    return epochUs[0]!;
  }

  #nowUs(): number {
    return Number(this.#clock.monotonicNs() / 1_000n);
  }

  #keep(span: Omit<Span, 'actor' | 'end_us'>): void {
    if (this.#spans.length >= MAX_WAITING) this.#dropped++;
    else this.#spans.push({ ...span, actor: this.#actor, end_us: this.#nowUs() });
  }
}
