import { BoundedMap } from '#runtime/util/bounded-map.ts';

/** The latest samples of a method that are kept. */
const WINDOW = 64;
/** Quantiles are recomputed after this many samples, and after each of the first ones. */
const REFRESH_EVERY = 16;
/** Methods and services that are tracked. The least recently added is dropped. */
const MAX_METHODS = 5_000;
/** A response is slow if it takes this many times as long as a quick one of its method, plus the margin. */
const SLOW_FACTOR = 3;
const SLOW_MARGIN_MS = 100;
/** The hedging delay until a method has enough samples for a 95th percentile. */
const INITIAL_HEDGE_MS = 250;
/** Hedging sooner would pay for ordinary jitter. */
const MIN_HEDGE_MS = 50;

interface Samples {
  readonly recentMs: number[];
  count: number;
  p25Ms: number;
  p95Ms: number;
}

/** How long each kind of request usually takes, over all servicers. A trace is not compared with a block number. */
export class Latencies {
  readonly #byKind = new BoundedMap<string, Samples>(MAX_METHODS);

  add(kind: string, latencyMs: number): void {
    const samples = this.#byKind.get(kind) ?? { recentMs: [], count: 0, p25Ms: 0, p95Ms: 0 };
    this.#byKind.set(kind, samples);
    samples.recentMs[samples.count++ % WINDOW] = latencyMs;
    if (samples.count > REFRESH_EVERY && samples.count % REFRESH_EVERY !== 0) return;
    const sorted = samples.recentMs.toSorted((a, b) => a - b);
    samples.p25Ms = sorted[Math.floor(0.25 * (sorted.length - 1))]!;
    samples.p95Ms = sorted[Math.floor(0.95 * (sorted.length - 1))]!;
  }

  /** The latency above which a response is slow. The lower quartile stays low even if most servicers are slow. */
  slowAboveMs(kind: string): number {
    return SLOW_FACTOR * (this.#byKind.get(kind)?.p25Ms ?? Number.POSITIVE_INFINITY) + SLOW_MARGIN_MS;
  }

  hedgeAfterMs(kind: string): number {
    const samples = this.#byKind.get(kind);
    if (samples === undefined) return INITIAL_HEDGE_MS;
    return Math.max(samples.p95Ms, samples.count < REFRESH_EVERY ? INITIAL_HEDGE_MS : MIN_HEDGE_MS);
  }
}
