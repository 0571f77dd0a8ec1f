import {
  type Change,
  type ChangeFilter,
  type ChangeTransaction,
  isSearch,
  matchesChange,
  matchesEntry,
  renderChange,
  transferChanges,
} from '#actors/pocket/rpc/core/balance-changes/entries.ts';
import { openingsAt } from '#actors/pocket/rpc/core/balance-changes/openings.ts';
import { after, contains, endOf, isEmpty, type Range, through } from '#actors/pocket/rpc/core/balance-changes/range.ts';
import type { Serializable } from '#actors/pocket/rpc/core/json.ts';
import type { BalanceEntry } from '#api/routes/holders/balance-changes.ts';
import { endOfBlock, LAST_ORDINAL, positionAt, splitPosition } from '#api/routes/holders/change-position.ts';
import { max, min } from '#chain/encoding/bigint.ts';
import { findTransactions } from './search.ts';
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
  const scanned = endOf(read) === endOf(blocks) ? range : through(range, endOf(read));
  const { openings, covered } = await scanOpenings(sources, { ...scan, range: scanned });
  changes.push(...openings);
  const byPosition = new Map(transactions.map((one) => [positionAt(one.height, one.index), one]));
  const entries = changes
    .filter((change) => contains(covered, change.position) && matchesChange(filter, change))
    .sort((a, b) => Number(range.isAscending ? a.position - b.position : b.position - a.position))
    .map((change) => renderChange(change, byPosition.get(startOfTransaction(change.position))))
    .filter((entry) => matchesEntry(filter, entry));
  return { entries, reached: endOf(covered) };
}

/** The opening balances in a range, and the part of the range in which none is missing. */
async function scanOpenings(
  sources: ChangeSources,
  { range, filter, most, stateFrom }: Scan,
): Promise<{ openings: Change[]; covered: Range }> {
  const { address, reason = 'opening_balance', type, direction } = filter;
  const none = { openings: [], covered: range };
  if (reason !== 'opening_balance' || type !== undefined || direction === 'out' || isSearch(filter)) return none;
  if (address !== undefined)
    return contains(range, endOfBlock(stateFrom))
      ? { ...none, openings: await sources.opening(address, stateFrom) }
      : none;
  const all = openingsAt(stateFrom);
  const wanted = { ...range, low: max(range.low, all.low), high: min(range.high, all.high) };
  if (!filter.with_opening_balances || isEmpty(wanted)) return none;
  const openings = await sources.openings(wanted, all.low, most);
  return { openings, covered: openings.length === most ? through(range, openings.at(-1)!.position) : range };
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

  const hasTransfers = wants('fee', 'transfer') && filter.foreign_address === undefined;
  const { positions: signed, last } = hasTransfers
    ? await findTransactions(sources, read, most, filter)
    : { positions: [] };
  if (last !== undefined) read = through(read, last + BigInt(read.isAscending ? LAST_ORDINAL : 0));

  // An account's fees and transfers belong to its transactions, so the rewards before the next one need not be read.
  const isPayments = hasTransfers && address !== undefined && (reason === 'fee' || reason === 'transfer');
  const searched = isPayments ? fromTransaction(read, signed[0]) : read;
  const recorded = isEmpty(searched) ? null : await sources.recorded(searched, most, filter, skipsRewards);
  if (recorded?.cutAt !== undefined) read = through(read, recorded.cutAt);

  const early = { ...read, high: min(read.high, positionAt(reasonsFrom) - 1n) };
  const limit = Math.min(most, MAX_UNRECORDED);
  const balances =
    wants('unrecorded') && !isSearch(filter) && !isEmpty(early)
      ? await sources.balancePositions(early, limit, address)
      : [];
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
