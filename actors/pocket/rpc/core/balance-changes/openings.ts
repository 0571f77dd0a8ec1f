import { endOfBlock, positionAt } from '#api/routes/holders/change-position.ts';
import { BLOCK_INDEX } from './entries.ts';
import { contains, type Range } from './range.ts';

/** No block has this many transactions, so the cursor of an opening balance is never that of another change. */
const FIRST_INDEX = 9_000_000;

/** In the list of all accounts, the positions of the opening balances, which follow each other by address. */
export function openingsAt(height: bigint): Range {
  return { low: positionAt(height, FIRST_INDEX), high: positionAt(height, BLOCK_INDEX) - 1n, isAscending: true };
}

/**
 * Where a pruned node's list begins: with the opening balances. Null if they would count the changes of earlier pages
 * again.
 * @param isOfAll whether the list has those of all accounts
 */
export function findOpening(
  height: bigint,
  isOfAll: boolean,
  cursor: bigint | undefined,
  isAscending: boolean,
): bigint | null {
  const openings = openingsAt(height);
  const start = isOfAll ? openings.low : endOfBlock(height);
  if (cursor === undefined) return start;
  if (isOfAll && contains(openings, cursor)) return isAscending ? cursor + 1n : start;
  return !isAscending && cursor >= endOfBlock(height) ? start : null;
}
