import type { HistorySample } from '#api/routes/diagnostics.ts';
import type { NodeEvent } from '#api/routes/events.ts';

export type Sample = HistorySample;

/** The time span of charts and timelines. */
export const SPAN_MS = 120_000;
/** A longer pause between two samples is drawn as a gap. */
const GAP_MS = 5_000;

export function toSample(event: NodeEvent): Sample {
  const { time_ms, transactions_per_s, block_interval_ms, commit_ms, mempool, health, actors } = event;
  return {
    time_ms,
    transactions_per_s,
    block_interval_ms,
    commit_ms,
    mempool_transactions: mempool?.transactions ?? null,
    peers: health.peers < 0 ? null : health.peers,
    cpu: Object.fromEntries(actors.map(({ name, cpu }) => [name, cpu])),
  };
}

/** Merges recorded and live samples, whichever arrive first. The result is oldest first and covers SPAN_MS. */
export function mergeSamples(known: readonly Sample[], fresh: readonly Sample[]): readonly Sample[] {
  const byTime = new Map([...known, ...fresh].map((sample) => [sample.time_ms, sample]));
  const sorted = [...byTime.values()].sort((a, b) => a.time_ms - b.time_ms);
  return sorted.filter(({ time_ms }) => time_ms > sorted.at(-1)!.time_ms - SPAN_MS);
}

export interface Point {
  readonly atMs: number;
  /** Null if unknown. */
  readonly value: number | null;
}

/** One figure of the samples, with a null point in each gap so that a chart does not draw a line across it. */
export function toPoints(samples: readonly Sample[], select: (sample: Sample) => number | null): Point[] {
  return samples.flatMap((sample, i) => {
    const point = { atMs: sample.time_ms, value: select(sample) };
    const isAfterGap = i > 0 && sample.time_ms - samples[i - 1]!.time_ms > GAP_MS;
    return isAfterGap ? [{ atMs: sample.time_ms - 1, value: null }, point] : [point];
  });
}
