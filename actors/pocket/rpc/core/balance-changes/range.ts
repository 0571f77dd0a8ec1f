import { max, min } from '#chain/encoding/bigint.ts';

/** The positions from `low` to `high`, both included, and the order in which they are read. */
export interface Range {
  readonly low: bigint;
  readonly high: bigint;
  readonly isAscending: boolean;
}

export const startOf = ({ low, high, isAscending }: Range): bigint => (isAscending ? low : high);
export const endOf = ({ low, high, isAscending }: Range): bigint => (isAscending ? high : low);
export const isEmpty = ({ low, high }: Range): boolean => low > high;
export const contains = ({ low, high }: Range, position: bigint): boolean => low <= position && position <= high;

/** The part that is read up to and including a position. */
export function through(range: Range, position: bigint): Range {
  return range.isAscending
    ? { ...range, high: min(range.high, position) }
    : { ...range, low: max(range.low, position) };
}

/** The part that is read after a position. */
export function after(range: Range, position: bigint): Range {
  const { low, high, isAscending } = range;
  return isAscending ? { ...range, low: max(low, position + 1n) } : { ...range, high: min(high, position - 1n) };
}
