import type { ChangeFilter } from '#actors/pocket/rpc/core/balance-changes/entries.ts';
import type { Range } from '#actors/pocket/rpc/core/balance-changes/range.ts';
import type { Candidates, ChangeSources } from './sources.ts';

/** Looking for a memo in the bytes of a page costs a tenth of unpacking the transactions, or less. */
const MEMO_REACH = 10;

/** Up to `most` transactions from the start of a range on, among which are all whose transfer can match a filter. */
export async function findTransactions(
  sources: ChangeSources,
  range: Range,
  most: number,
  { address, counterparty, memo }: ChangeFilter,
): Promise<Candidates> {
  const scan = async (party: string | undefined): Promise<Candidates> => {
    if (memo !== undefined) return sources.memoPositions(range, most, most * MEMO_REACH, party, memo);
    const positions = await sources.transactionPositions(range, most, party);
    return { positions, last: positions.length === most ? positions.at(-1) : undefined };
  };
  const first = await scan(counterparty ?? address);
  if (counterparty === undefined || address === undefined || first.last === undefined) return first;
  // A transfer is in the index of both parties, so either list has all. The one that reaches further needs fewer scans.
  const second = await scan(address);
  const isFurther = second.last === undefined || second.last > first.last === range.isAscending;
  return isFurther ? second : first;
}
