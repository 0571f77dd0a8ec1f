import type { Clock } from '../clock.ts';
import { parentIn, type Recorded, type Span, type SpanFacts, type TracingOptions, traceOf } from './span.ts';

/** Spans that wait to be collected, once a second; beyond, new ones are dropped and counted. */
const MAX_WAITING = 8_192;
/** Digits of a trace that decide whether it is recorded: the same on all nodes. */
const DECIDING_DIGITS = 8;

/** A message that is being handled. */
export interface OpenSpan {
  /** What messages carry that are sent on behalf of it. */
  readonly context: string;
  end(error: string): void;
}

/** Records the spans of one thread. Loaded where traces are on, and nowhere else. */
export class SpanRecorder {
  readonly #actor: string;
  readonly #clock: Clock;
  readonly #options: TracingOptions;
  /** Traces below are recorded. */
  readonly #limit: number;
  /** Ids of this life of this thread begin with it. */
  readonly #prefix: string;
  #count = 0;
  #spans: Span[] = [];
  #dropped = 0;

  /** @param prefix eight hex digits that no other life of a thread has */
  constructor(actor: string, clock: Clock, prefix: string, options: TracingOptions) {
    this.#actor = actor;
    this.#clock = clock;
    this.#prefix = prefix;
    this.#options = options;
    this.#limit = options.sample * 16 ** DECIDING_DIGITS;
  }

  /** The handler of a message is called next. @param sentUs when it was sent, µs of the monotonic clock */
  begin(context: string, name: string, sentUs: number): OpenSpan | undefined {
    const trace = traceOf(context);
    if (!this.#isRecorded(trace)) return undefined;
    const id = this.#nextId();
    const parent = parentIn(context) || this.#root(trace);
    const startUs = this.#nowUs();
    const about = { waited_us: Math.max(0, startUs - this.#options.epochUs - sentUs) };
    const end = (error: string): void => this.#keep({ trace, id, parent, name, start_us: startUs, error, about });
    return { context: `${trace}-${id}`, end };
  }

  note(work: { trace: string; name: string; sinceNs: bigint; isRoot?: boolean; about?: SpanFacts }): void {
    const { trace, name, sinceNs, isRoot = false, about = {} } = work;
    if (!this.#isRecorded(trace)) return;
    const [id, parent] = isRoot ? [this.#root(trace), ''] : [this.#nextId(), this.#root(trace)];
    const startUs = this.#options.epochUs + Number(sinceNs / 1_000n);
    this.#keep({ trace, id, parent, name, start_us: startUs, error: '', about });
  }

  /** Hands over what was recorded since the last call, and how many there was no room for. */
  take(): Recorded {
    const recorded = { spans: this.#spans, dropped: this.#dropped };
    this.#spans = [];
    this.#dropped = 0;
    return recorded;
  }

  #isRecorded(trace: string): boolean {
    return trace !== '' && Number.parseInt(trace.slice(0, DECIDING_DIGITS), 16) < this.#limit;
  }

  /** What belongs together in this process hangs on one span, whose id every thread can tell. */
  #root(trace: string): string {
    return this.#options.process + trace.slice(-DECIDING_DIGITS);
  }

  #nextId(): string {
    this.#count = (this.#count + 1) % 2 ** 32;
    return this.#prefix + this.#count.toString(16).padStart(8, '0');
  }

  #nowUs(): number {
    return this.#options.epochUs + Number(this.#clock.monotonicNs() / 1_000n);
  }

  #keep(span: Omit<Span, 'actor' | 'end_us'>): void {
    if (this.#spans.length >= MAX_WAITING) this.#dropped++;
    else this.#spans.push({ ...span, actor: this.#actor, end_us: this.#nowUs() });
  }
}
