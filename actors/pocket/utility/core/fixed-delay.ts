/** A delay that no two of this many blocks show is forgotten. */
const REMEMBERED_BLOCKS = 32;
/** Blocks that are closer in size differ mostly by noise. */
const SIZE_RATIO = 2;
/** If the smaller block took this many times as long, the two ran under different conditions. */
const STALL_RATIO = 1.5;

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
    return this.#estimatesMs.toSorted((a, b) => a - b)[1]!;
  }

  note(timing: Timing): void {
    this.#estimatesMs = [...this.#estimatesMs.slice(1), this.#estimateMs(timing)];
    this.#timings = [...this.#timings.slice(1 - REMEMBERED_BLOCKS), timing];
  }

  /** Extends the line through this block and the latest of a clearly different size to a size of zero. */
  #estimateMs(timing: Timing): number {
    const { size, tookMs } = timing;
    if (size <= this.#smallSize) return tookMs;
    const other = this.#timings.findLast((one) => one.size >= SIZE_RATIO * size || size >= SIZE_RATIO * one.size);
    if (other === undefined) return 0;
    const [small, large] = other.size < size ? [other, timing] : [timing, other];
    if (small.tookMs > STALL_RATIO * large.tookMs) return 0;
    const eachMs = (large.tookMs - small.tookMs) / (large.size - small.size);
    return Math.max(0, Math.min(large.tookMs, small.tookMs - eachMs * small.size));
  }
}
