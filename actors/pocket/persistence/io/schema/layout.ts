/** SQL expressions for the layout of the packed history. Each string argument is a column or a function call. */
import {
  HAS_PAIRS,
  HEIGHT_SHIFT,
  HEIGHTS,
  KIND_SHIFT,
  PAGE_BALANCES,
  PAGE_TRANSACTIONS,
  PAIR_BALANCES,
  PAIR_HEIGHT_SHIFT,
  PAIR_HEIGHTS,
  PAIR_KIND,
  PAIR_TRANSACTION_SHIFT,
  PAIR_TRANSACTIONS,
  SLOTS,
  TRANSACTION_KIND,
} from '../../core/history/layout.ts';

/** Keeps the planner from merging a subquery into its parent, which would repeat its work or lose its order. */
export const FENCE = 'offset 0';

export const transactionPage = (slot: string): string => `${slot} / ${PAGE_TRANSACTIONS}`;
export const transactionInPage = (slot: string): string => `${slot} % ${PAGE_TRANSACTIONS}`;
export const balancePage = (slot: string): string => `${slot} / ${PAGE_BALANCES}`;

/** The offset of a balance in its page `p`. */
export const balanceOffset = (slot: string): string => `${slot} % ${PAGE_BALANCES} * (length(p.data) / p.items)`;

/** The number of keys in an index page. */
export const keyCount = (page: string): string =>
  `(get_byte(${page}, 1) & ${(HAS_PAIRS - 1) >> 8}) * 256 + get_byte(${page}, 2)`;

export const zeroBytes = (count: number): string => `'\\x${'00'.repeat(count)}'::bytea`;

/** Limits a caller's slot to the range from the start of a block to the start of the next. */
export const clampedSlot = (slot: string): string => `least(greatest(${slot}, 0), ${SLOTS})`;

/** The position of a `kind` at a slot, or at the start of the block. */
export function singlePosition(height: string, slot?: string): string {
  const start = `(kind::bigint << ${KIND_SHIFT}) + (${height} << ${HEIGHT_SHIFT})`;
  return slot === undefined ? start : `${start} + ${slot}`;
}

/** The lowest pair at a transaction's slot, or in the block. A value that no pair can hold counts as the limit. */
export function pairPosition(height: string, slot?: string): string {
  const start = `(${PAIR_KIND}::bigint << ${KIND_SHIFT}) + (least(${height}, ${PAIR_HEIGHTS}) << ${PAIR_HEIGHT_SHIFT})`;
  return slot === undefined ? start : `${start} + (least(${slot}, ${PAIR_TRANSACTIONS}) << ${PAIR_TRANSACTION_SHIFT})`;
}

const ITEM = { height: `(e.item >> ${HEIGHT_SHIFT}) & ${HEIGHTS - 1}`, slot: `e.item & ${SLOTS - 1}` };
const PAIR = {
  height: `(e.item >> ${PAIR_HEIGHT_SHIFT}) & ${PAIR_HEIGHTS - 1}`,
  transaction: `(e.item >> ${PAIR_TRANSACTION_SHIFT}) & ${PAIR_TRANSACTIONS - 1}`,
  balance: `e.item & ${PAIR_BALANCES - 1}`,
};

/** The columns `height` and `slot` of the position `e.item`, for a `kind`. As a `bigint`, only a pair is negative. */
export const ITEM_POSITION = `case when e.item < 0 then ${PAIR.height} else ${ITEM.height} end as height,
      case when e.item >= 0 then ${ITEM.slot} when kind = ${TRANSACTION_KIND} then ${PAIR.transaction} else ${PAIR.balance} end::integer as slot`;
