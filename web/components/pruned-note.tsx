import { formatNumber } from '../text/format.ts';

/** The field with which a node that was pruned, or started from a snapshot, marks a list. */
export interface MaybePruned {
  readonly pruned_below?: number;
}

/** Says that a list lacks the first blocks. */
export function PrunedNote({ below }: { below: number | undefined }) {
  if (below === undefined) return null;
  return <p class="soft">This node does not have the blocks before {formatNumber(below)}.</p>;
}
