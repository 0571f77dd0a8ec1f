import { createHistogram, percentileMs, recordMs } from '#load/record/histogram.ts';

/** The latencies of successful requests, and the reasons of the others. */
export class Tally {
  #latency = createHistogram();
  #refused: Record<string, number> = {};

  succeed(latencyMs: number): void {
    recordMs(this.#latency, latencyMs);
  }

  refuse(reason: string): void {
    this.#refused[reason] = (this.#refused[reason] ?? 0) + 1;
  }

  reset(): void {
    this.#latency = createHistogram();
    this.#refused = {};
  }

  figures(): { count: number; latency_ms: { p50: number; p99: number }; refused: Record<string, number> } {
    const latency_ms = { p50: percentileMs(this.#latency, 50) ?? 0, p99: percentileMs(this.#latency, 99) ?? 0 };
    return { count: this.#latency.totalCount, latency_ms, refused: { ...this.#refused } };
  }
}
