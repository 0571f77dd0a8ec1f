import { build, decodeFromCompressedBase64, encodeIntoCompressedBase64, type Histogram } from 'hdr-histogram-js';

export type { Histogram };

/** Latencies in whole µs, to three digits. Packed, because a run keeps one for each of its intervals. */
export function createHistogram(): Histogram {
  return build({ bitBucketSize: 'packed', numberOfSignificantValueDigits: 3 });
}

export function recordMs(histogram: Histogram, ms: number): void {
  histogram.recordValue(Math.max(1, Math.round(ms * 1_000)));
}

/** @returns null if nothing was recorded */
export function percentileMs(histogram: Histogram, percent: number): number | null {
  return histogram.totalCount === 0 ? null : histogram.getValueAtPercentile(percent) / 1_000;
}

/** HdrHistogram's compressed form, which its libraries in other languages read too. */
export function encodeHistogram(histogram: Histogram): string {
  return encodeIntoCompressedBase64(histogram);
}

/** The sum of any number of encoded histograms. It takes about 100 kB, because a packed one is five times slower. */
export function decodeHistograms(...encoded: readonly string[]): Histogram {
  const sum = build({ bitBucketSize: 64, numberOfSignificantValueDigits: 3 });
  for (const one of encoded) sum.add(decodeFromCompressedBase64(one, 64));
  return sum;
}
