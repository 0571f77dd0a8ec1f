/** A delay that no two of this many blocks show is forgotten. */
const REMEMBERED_BLOCKS = 32;
/** Blocks that are closer in size differ mostly by noise. */
const SIZE_RATIO = 2;
/** If the smaller block took this many times as long, the two ran under different conditions. */
const STALL_RATIO = 1.5;
/** If at least so many blocks in a row differ in size but take nearly the same time, noise is an unlikely cause. */
const FLAT = { blocks: 4, sizeRatio: 1.25, timeRatio: 1.1 };
/** After so many blocks of nearly one size, the limit has settled. */
const UNIFORM_BLOCKS = 8;

interface Timing {
  readonly size: number;
  readonly tookMs: number;
}

/** Estimates the part of a block's time that does not depend on its size, such as a flush or a wait for the CPU. */
export class FixedDelay {
  readonly #smallSize: number;
  #timings: readonly Timing[] = [];
  #estimatesMs: readonly number[] = [0, 0, 0];

  /** @param smallSize up to this size, all of a block's time counts as fixed */
  constructor(smallSize: number) {
    this.#smallSize = smallSize;
  }

  /** The median of the last three estimates, so a single stall does not count. */
  get ms(): number {
    return medianOf(this.#estimatesMs);
  }

  /** False if the latest blocks are too close in size to show a delay. */
  get isMeasurable(): boolean {
    const latest = this.#timings.slice(-UNIFORM_BLOCKS);
    return latest.length < UNIFORM_BLOCKS || spreadOf(latest, 'size') >= FLAT.sizeRatio;
  }

  note(timing: Timing): void {
    this.#estimatesMs = [...this.#estimatesMs.slice(1), this.#estimateMs(timing)];
    this.#timings = [...this.#timings.slice(1 - REMEMBERED_BLOCKS), timing];
  }

  /** Compares a block with three of a clearly different size. One is not enough, because own blocks have no flush. */
  #estimateMs(timing: Timing): number {
    const { size, tookMs } = timing;
    if (size <= this.#smallSize) return tookMs;
    // Older blocks may have run under other conditions, so the latest ones decide if they can.
    for (let blocks = FLAT.blocks; blocks <= UNIFORM_BLOCKS; blocks++) {
      const latest = [...this.#timings.slice(1 - blocks), timing].sort((a, b) => a.size - b.size);
      if (isFlat(latest)) return interceptMs(latest[0]!, latest.at(-1)!);
    }
    const others = this.#timings.filter((one) => one.size >= SIZE_RATIO * size || size >= SIZE_RATIO * one.size);
    return medianOf(others.slice(-3).map((other) => interceptMs(timing, other)));
  }
}

function isFlat(timings: readonly Timing[]): boolean {
  if (timings.length < FLAT.blocks) return false;
  return spreadOf(timings, 'size') >= FLAT.sizeRatio && spreadOf(timings, 'tookMs') <= FLAT.timeRatio;
}

function spreadOf(timings: readonly Timing[], key: keyof Timing): number {
  const values = timings.map((one) => one[key]);
  return Math.max(...values) / Math.min(...values);
}

/** Extends the line through two blocks to a size of zero. */
function interceptMs(one: Timing, other: Timing): number {
  const [small, large] = one.size < other.size ? [one, other] : [other, one];
  if (small.tookMs > STALL_RATIO * large.tookMs) return 0;
  const eachMs = (large.tookMs - small.tookMs) / (large.size - small.size);
  return Math.max(0, Math.min(large.tookMs, small.tookMs - eachMs * small.size));
}

function medianOf(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0;
}
