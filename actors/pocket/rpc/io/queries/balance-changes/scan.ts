import {
  type Change,
  type ChangeFilter,
  type ChangeTransaction,
  matchesChange,
  renderChange,
  transferChanges,
} from '#actors/pocket/rpc/core/balance-changes/entries.ts';
import { after, contains, endOf, isEmpty, type Range, through } from '#actors/pocket/rpc/core/balance-changes/range.ts';
import type { Serializable } from '#actors/pocket/rpc/core/json.ts';
import type { BalanceEntry } from '#api/routes/holders/balance-changes.ts';
import { endOfBlock, LAST_ORDINAL, positionAt, splitPosition } from '#api/routes/holders/change-position.ts';
import { max, min } from '#chain/encoding/bigint.ts';
import type { ChangeSources } from './sources.ts';

/** An unrecorded change takes two lookups in the index, and so costs as much as ten transfers. */
const MAX_UNRECORDED = 200;

interface Scan {
  readonly range: Range;
  readonly filter: ChangeFilter;
  /** The rows to read from each source. At least 2, because the first may lie before the range. */
  readonly most: number;
  /** The height of the opening balances. */
  readonly stateFrom: bigint;
  readonly reasonsFrom: bigint;
  /** Leaves out the changes with the reason `block_reward`, and reads further instead. */
  readonly skipsRewards: boolean;
}

/** All matching changes from the start of a range through the position `reached`, in order. */
export async function scanChanges(
  sources: ChangeSources,
  scan: Scan,
): Promise<{ entries: Serializable<BalanceEntry>[]; reached: bigint }> {
  const { range, filter, stateFrom } = scan;
  const blocks = { ...range, low: max(range.low, positionAt(stateFrom + 1n)) };
  const { changes, transactions, read } = await scanBlocks(sources, { ...scan, range: blocks });
  const covered = endOf(read) === endOf(blocks) ? range : through(range, endOf(read));
  if (filter.address !== undefined && contains(covered, endOfBlock(stateFrom)))
    changes.push(...(await sources.opening(filter.address, stateFrom)));
  const byPosition = new Map(transactions.map((one) => [positionAt(one.height, one.index), one]));
  const entries = changes
    .filter((change) => contains(covered, change.position) && matchesChange(filter, change))
    .sort((a, b) => Number(range.isAscending ? a.position - b.position : b.position - a.position))
    .map((change) => renderChange(change, byPosition.get(startOfTransaction(change.position))))
    .filter(({ message_type }) => filter.type === undefined || `.${message_type}`.endsWith(`.${filter.type}`));
  return { entries, reached: endOf(covered) };
}

/** A source that fills its limit may have more, so `read` ends at its last row. Within `read`, nothing is missing. */
async function scanBlocks(
  sources: ChangeSources,
  { range, filter, most, reasonsFrom, skipsRewards }: Scan,
): Promise<{ changes: Change[]; transactions: ChangeTransaction[]; read: Range }> {
  let read = range;
  if (isEmpty(read)) return { changes: [], transactions: [], read };
  const { address, reason } = filter;
  const wants = (...reasons: string[]): boolean => reason === undefined || reasons.includes(reason);

  const signed = wants('fee', 'transfer') ? await sources.transactionPositions(read, most, address) : [];
  if (signed.length === most) read = through(read, signed.at(-1)! + BigInt(read.isAscending ? LAST_ORDINAL : 0));

  // An account's fees and transfers belong to its transactions, so the rewards before the next one need not be read.
  const isPayments = address !== undefined && (reason === 'fee' || reason === 'transfer');
  const searched = isPayments ? fromTransaction(read, signed[0]) : read;
  const recorded = isEmpty(searched) ? null : await sources.recorded(searched, most, address, skipsRewards);
  if (recorded?.cutAt !== undefined) read = through(read, recorded.cutAt);

  const early = { ...read, high: min(read.high, positionAt(reasonsFrom) - 1n) };
  const limit = Math.min(most, MAX_UNRECORDED);
  const balances = wants('unrecorded') && !isEmpty(early) ? await sources.balancePositions(early, limit, address) : [];
  if (balances.length === limit) read = through(read, balances.at(-1)!);

  const kept = (recorded?.changes ?? []).filter(
    (change) => contains(read, change.position) && matchesChange(filter, change),
  );
  const begun = signed.filter((position) => startOfTransaction(read.low) <= position && position <= read.high);
  const transactions = await sources.transactions(read, [...begun, ...kept.map(({ position }) => position)]);
  const unexplained = balances.filter((position) => contains(read, position));
  const changes = [...kept, ...transactions.flatMap(transferChanges), ...(await sources.unrecorded(read, unexplained))];
  return { changes, transactions, read };
}

/** The part of a range that begins with the transaction at a position. It is empty if there is none. */
function fromTransaction(range: Range, position: bigint | undefined): Range {
  if (position === undefined) return after(range, endOf(range));
  return after(range, range.isAscending ? position - 1n : position + BigInt(LAST_ORDINAL) + 1n);
}

function startOfTransaction(position: bigint): bigint {
  return position - BigInt(splitPosition(position).ordinal);
}
