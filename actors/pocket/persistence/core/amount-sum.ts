import { AMOUNT_BYTES } from '#chain/state/balance-list.ts';

const WORDS = AMOUNT_BYTES / 4;
/** A sum of this many differences of 32-bit words is still exact as a number. */
const MAX_PENDING = 2 ** 20;

/** The running total of packed amounts. A change allocates no bigint. */
export class AmountSum {
  #total = 0n;
  /** What the pending changes add to each word, most significant first. */
  readonly #differences = new Float64Array(WORDS);
  #pending = 0;

  get total(): bigint {
    if (this.#pending > 0) this.#settle();
    return this.#total;
  }

  /** Counts the amount in `after` in place of the one in `before`. */
  replace(before: DataView, beforeAt: number, after: DataView, afterAt: number): void {
    for (let word = 0; word < WORDS; word++) {
      this.#differences[word]! += after.getUint32(afterAt + 4 * word) - before.getUint32(beforeAt + 4 * word);
    }
    if (++this.#pending === MAX_PENDING) this.#settle();
  }

  #settle(): void {
    this.#total += this.#differences.reduce((sum, word) => (sum << 32n) + BigInt(word), 0n);
    this.#differences.fill(0);
    this.#pending = 0;
  }
}
