/**
 * A position orders the balance changes of a chain: by height, then by transaction, then by an ordinal. It is one
 * integer, so that positions can be compared, and the next one is `position + 1n`. A cursor is its text.
 */

/** No block has this many transactions or changes. */
const RADIX = 10_000_000n;
export const LAST_ORDINAL = Number(RADIX) - 1;
export const CURSOR_PATTERN = /^\d{1,15}-\d{1,7}-\d{1,7}$/;

export function positionAt(height: bigint, index = 0, ordinal = 0): bigint {
  return (height * RADIX + BigInt(index)) * RADIX + BigInt(ordinal);
}

export function endOfBlock(height: bigint): bigint {
  return positionAt(height + 1n) - 1n;
}

export function splitPosition(position: bigint): { height: bigint; index: number; ordinal: number } {
  const rest = position / RADIX;
  return { height: rest / RADIX, index: Number(rest % RADIX), ordinal: Number(position % RADIX) };
}

export function toCursor(position: bigint): string {
  const { height, index, ordinal } = splitPosition(position);
  return `${height}-${index}-${ordinal}`;
}

/** @param cursor matches `CURSOR_PATTERN` */
export function fromCursor(cursor: string): bigint {
  const [height, index, ordinal] = cursor.split('-');
  return positionAt(BigInt(height!), Number(index), Number(ordinal));
}
