/** The most recent proposers that are compared. */
const MAX_PROPOSERS = 15;
/** Timestamps kept per proposer. The one that arrived fastest counts. */
const SAMPLES = 4;
/** A proposer is forgotten after this long. A monotonic clock drifts by less than a second meanwhile. */
const MAX_AGE_MS = 1_800_000;
/** A smaller offset cannot be told from the time that a block travels. */
const MIN_TOLERANCE_MS = 2_000;
/** An offset counts as a clock error once it is steady for this many timestamps and this long. Delays vary. */
const STEADY_SAMPLES = 5;
const STEADY_MS = 5_000;

/** The timestamp of another validator's block. */
export interface BlockTimestamp {
  /** Hex address. */
  readonly proposer: string;
  readonly timestampMs: number;
  readonly otherValidators: number;
  readonly maxDriftMs: number;
}

/** Both local clocks at one moment. */
export interface LocalTime {
  readonly wallMs: number;
  readonly monotonicMs: number;
}

/**
 * Estimates the offset of the local clock as the median over recent proposers, so a minority cannot move it. Their
 * clocks are kept relative to the monotonic clock, so setting the local clock changes the estimate at once.
 */
export class ClockEstimator {
  /** Least recent first. An origin is the proposer's time at monotonic zero, less the delay of its block. */
  readonly #proposers = new Map<string, { origins: number[]; seenMs: number }>();
  #requiredProposers = 1;
  #toleranceMs = MIN_TOLERANCE_MS;
  /** The current run of similar estimates beyond the tolerance. */
  #run: { offsetMs: number; sinceMs: number; samples: number } | null = null;
  #isWrong = false;

  observe({ proposer, timestampMs, otherValidators, maxDriftMs }: BlockTimestamp, now: LocalTime): void {
    this.#requiredProposers = Math.min(2, otherValidators);
    this.#toleranceMs = Math.max(MIN_TOLERANCE_MS, maxDriftMs);
    const origins = [...(this.#proposers.get(proposer)?.origins ?? []), timestampMs - now.monotonicMs].slice(-SAMPLES);
    this.#proposers.delete(proposer);
    this.#proposers.set(proposer, { origins, seenMs: now.monotonicMs });
    for (const [address, { seenMs }] of this.#proposers) {
      const isSurplus = this.#proposers.size > Math.min(MAX_PROPOSERS, otherValidators);
      if (isSurplus || now.monotonicMs - seenMs > MAX_AGE_MS) this.#proposers.delete(address);
    }
    this.#extendRun(this.offsetMs(now), now.monotonicMs);
  }

  /** Positive if the local clock is ahead. 0 while too few proposers are known. */
  offsetMs({ wallMs, monotonicMs }: LocalTime): number {
    const offsets = [...this.#proposers.values()].map(({ origins }) => wallMs - monotonicMs - Math.max(...origins));
    if (offsets.length === 0 || offsets.length < this.#requiredProposers) return 0;
    offsets.sort((a, b) => a - b);
    // Between the two middle values, the point nearest to zero: it takes more than half to call the clock wrong.
    const [low, high] = [offsets[(offsets.length - 1) >> 1]!, offsets[offsets.length >> 1]!];
    return Math.round(Math.min(Math.max(0, low), high));
  }

  /** The offset if it is steadily beyond the tolerance, otherwise 0. */
  errorMs(now: LocalTime): number {
    const offsetMs = this.offsetMs(now);
    return this.#isWrong && Math.abs(offsetMs) > this.#toleranceMs ? offsetMs : 0;
  }

  #extendRun(offsetMs: number, nowMs: number): void {
    if (Math.abs(offsetMs) <= this.#toleranceMs) {
      this.#run = null;
      this.#isWrong = false;
      return;
    }
    if (this.#run === null || Math.abs(offsetMs - this.#run.offsetMs) > this.#toleranceMs / 2) {
      this.#run = { offsetMs, sinceMs: nowMs, samples: 0 };
    }
    this.#run.samples++;
    this.#isWrong ||= this.#run.samples >= STEADY_SAMPLES && nowMs - this.#run.sinceMs >= STEADY_MS;
  }
}
