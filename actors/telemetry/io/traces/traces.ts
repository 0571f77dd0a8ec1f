import type { Logger } from 'pino';
import type { Clock } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import type { Span, Tracer } from '#runtime/tracing/span.ts';
import type { TraceMetrics } from '../../metrics.ts';

const COLLECT_MS = 1_000;
/** Total spans kept for `potoroo trace`: a few megabytes, or a few minutes of a busy node that traces everything. */
const MAX_KEPT = 50_000;

/** Exports spans. Rejects if the collector does not accept them. */
export type Exporter = (spans: readonly Span[]) => Promise<void>;

interface TracesOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: TraceMetrics;
  readonly tracer: Tracer;
  /** Null if no collector is configured. */
  readonly exporter: Exporter | null;
}

/** Collects the spans of all threads once a second while tracing is on, keeps the latest, and exports them. */
export class Traces {
  readonly #options: TracesOptions;
  readonly #kept = new Map<string, Span[]>();
  #count = 0;
  #isFailing = false;
  #wasOn = false;
  #cancel = (): void => undefined;

  constructor(options: TracesOptions) {
    this.#options = options;
    this.#collectSoon();
  }

  get isOn(): boolean {
    return this.#options.tracer.isOn();
  }

  /** The known spans of a trace, ordered by start time. */
  spansOf(trace: string): Span[] {
    return [...(this.#kept.get(trace) ?? [])].sort((a, b) => a.start_us - b.start_us);
  }

  stop(): void {
    this.#cancel();
  }

  #collectSoon(): void {
    this.#cancel = this.#options.clock.after(COLLECT_MS, () => {
      this.#collectSoon();
      // The threads still hold the spans of the last second in which tracing was on.
      if (this.isOn || this.#wasOn) void this.#collect();
      this.#wasOn = this.isOn;
    });
  }

  async #collect(): Promise<void> {
    const { metrics, tracer } = this.#options;
    const { spans, dropped } = await tracer.collect();
    metrics.spans.inc(spans.length);
    if (dropped > 0) metrics.lost.inc({ reason: 'thread_full' }, dropped);
    for (const span of spans) this.#keep(span);
    if (spans.length > 0) await this.#export(spans);
  }

  #keep(span: Span): void {
    this.#kept.getOrInsert(span.trace, []).push(span);
    this.#count++;
    for (const [oldest, { length }] of this.#kept) {
      if (this.#count <= MAX_KEPT) return;
      this.#kept.delete(oldest);
      this.#count -= length;
    }
  }

  /** If the collector is unreachable, the spans are dropped and the failure is logged. */
  async #export(spans: readonly Span[]): Promise<void> {
    const { exporter, log, metrics } = this.#options;
    try {
      await exporter?.(spans);
      if (this.#isFailing) log.info('trace export has recovered');
      this.#isFailing = false;
    } catch (error) {
      metrics.lost.inc({ reason: 'collector' }, spans.length);
      if (!this.#isFailing) log.warn({ error: toErrorRecord(error) }, 'cannot export traces to telemetry.otlp_url');
      this.#isFailing = true;
    }
  }
}
