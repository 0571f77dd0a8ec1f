import { type Random, seededRandom } from '#runtime/random.ts';

/** Random choices on top of a source of randomness. */
export class RandomSource {
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  /** A separate stream for each purpose of a seed, so that removing one fault leaves the others at the same times. */
  static of(seed: number, purpose: string): RandomSource {
    let mixed = BigInt(seed) << 32n;
    for (const character of purpose) mixed = (mixed * 31n + BigInt(character.charCodeAt(0))) & ((1n << 64n) - 1n);
    return new RandomSource(seededRandom(mixed));
  }

  /** True with this probability. A probability of 0 or 1 consumes no randomness. */
  happens(probability: number): boolean {
    return probability > 0 && (probability >= 1 || this.#random.fraction() < probability);
  }

  /** An integer from `low` up to, not including, `high`. */
  between(low: number, high: number): number {
    return low + Math.floor(this.#random.fraction() * (high - low));
  }

  /** A random element of a non-empty list. */
  pick<T>(list: readonly T[]): T {
    return list[this.between(0, list.length)]!;
  }

  /** `count` random elements, in random order. */
  sample<T>(list: readonly T[], count: number): T[] {
    const rest = [...list];
    return Array.from({ length: Math.min(count, rest.length) }, () => rest.splice(this.between(0, rest.length), 1)[0]!);
  }
}
