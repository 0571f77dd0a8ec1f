import { formatNumber } from '../text/format.ts';

/** The field with which a pruned node marks a list. */
export interface MaybePruned {
  readonly pruned_below?: number;
}

/** Says that a list lacks the pruned blocks. */
export function PrunedNote({ below }: { below: number | undefined }) {
  if (below === undefined) return null;
  return <p class="soft">This node has pruned the blocks before {formatNumber(below)}.</p>;
}
