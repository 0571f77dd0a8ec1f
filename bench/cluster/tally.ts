import { createHistogram } from 'node:perf_hooks';
import type { TransactionStats } from '#local-network/load/transaction-tracker.ts';

/** The latencies of successful requests, and the reasons of the others. */
export class Tally {
  readonly #latencyUs = createHistogram();
  #refused: Record<string, number> = {};

  succeed(sentMs: number): void {
    this.#latencyUs.record(Math.max(1, Math.round(1_000 * (performance.now() - sentMs))));
  }

  refuse(reason: string): void {
    this.#refused[reason] = (this.#refused[reason] ?? 0) + 1;
  }

  reset(): void {
    this.#latencyUs.reset();
    this.#refused = {};
  }

  figures(): Pick<TransactionStats, 'latency_ms' | 'refused'> & { count: number } {
    const latency_ms = { p50: this.#latencyUs.percentile(50) / 1_000, p99: this.#latencyUs.percentile(99) / 1_000 };
    return { count: this.#latencyUs.count, latency_ms, refused: { ...this.#refused } };
  }
}
