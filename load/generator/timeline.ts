import { createHistogram, encodeHistogram, type Histogram } from '../record/histogram.ts';
import { type Interval, MAX_INTERVALS } from '../record/run.ts';

type Counters = Omit<Interval, 'latency'>;
type OpenInterval = Counters & { readonly latency: Histogram };

const SUMS = ['offered', 'accepted', 'committed', 'refused', 'blocks', 'block_transactions'] as const;

/** The intervals of a run. They double in length whenever they would be too many. */
export class Timeline {
  #seconds: number;
  #intervals: OpenInterval[] = [];

  constructor(intervalSeconds: number) {
    this.#seconds = intervalSeconds;
  }

  /** @param ms since the start */
  at(ms: number): OpenInterval {
    while (ms >= 1_000 * this.#seconds * MAX_INTERVALS) this.#halve();
    const index = Math.floor(ms / (1_000 * this.#seconds));
    while (this.#intervals.length <= index) this.#intervals.push(emptyInterval());
    return this.#intervals[index]!;
  }

  toRecord(): { interval_s: number; intervals: Interval[] } {
    const intervals = this.#intervals.map((one) => ({ ...one, latency: encodeHistogram(one.latency) }));
    return { interval_s: this.#seconds, intervals };
  }

  #halve(): void {
    const earlier = this.#intervals;
    this.#seconds *= 2;
    this.#intervals = earlier.filter((_, index) => index % 2 === 0);
    for (const [index, first] of this.#intervals.entries()) {
      const second = earlier[2 * index + 1] ?? emptyInterval();
      for (const name of SUMS) first[name] += second[name];
      first.block_gap_ms = Math.max(first.block_gap_ms, second.block_gap_ms);
      first.latency.add(second.latency);
    }
  }
}

function emptyInterval(): OpenInterval {
  const counters = { offered: 0, accepted: 0, committed: 0, refused: 0, blocks: 0, block_transactions: 0 };
  return { ...counters, block_gap_ms: 0, latency: createHistogram() };
}
