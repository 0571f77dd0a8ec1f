import { formatNumber } from '../text/format.ts';

/** Says that a list lacks the first blocks. */
export function PrunedNote({ below }: { below: number | undefined }) {
  if (below === undefined) return null;
  return <p class="soft">This node does not have the blocks before {formatNumber(below)}.</p>;
}
