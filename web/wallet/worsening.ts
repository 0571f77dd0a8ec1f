import type { DryRun } from '#sdk/client/queries/types.ts';
import type { Hazard } from '#sdk/client/review/types.ts';

interface Terms {
  readonly dryRun: Pick<DryRun, 'balanceAfter'> & { readonly cost: Pick<DryRun['cost'], 'total'> };
  readonly hazards: readonly Pick<Hazard, 'code'>[];
  readonly caution: string | undefined;
}

/**
 * What has become worse since the holder read a review, as a sentence, or null. Hazards are compared by their codes,
 * because their texts have figures that change with each block.
 */
export function findWorsening(read: Terms, latest: Terms): string | null {
  const isNew = ({ code }: Pick<Hazard, 'code'>): boolean => !read.hazards.some((one) => one.code === code);
  if (latest.hazards.some(isNew) || (latest.caution && !read.caution)) return 'There is a new warning.';
  if (latest.dryRun.cost.total > read.dryRun.cost.total) return 'The fee has risen.';
  return latest.dryRun.balanceAfter < read.dryRun.balanceAfter ? 'Your balance has fallen.' : null;
}
