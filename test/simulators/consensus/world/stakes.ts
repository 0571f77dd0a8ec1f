import type { RandomSource } from '../../kit/random-source.ts';

/** Similar stakes, a long tail, or one validator that is a quorum alone. */
export function drawStakes(random: RandomSource, validators: number): bigint[] {
  const exponent = random.pick([1, 3]);
  const stakes = Array.from({ length: validators }, () => BigInt(random.between(2, 10) ** exponent));
  if (random.happens(0.1)) stakes[0] = 10n * stakes.reduce((sum, stake) => sum + stake);
  return stakes;
}
