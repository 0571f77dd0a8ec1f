/** A block of 3 MB can rewrite 40 MB of records. Copying those at once would hold a thread for too long. */

interface Written {
  readonly value: Uint8Array | null;
}

const PART_BYTES = 2 ** 21;
export const MAX_VALUE_PARTS = 16;

export function valueBytes(values: readonly Written[]): number {
  return values.reduce((sum, { value }) => sum + (value?.length ?? 0), 0);
}

/** Consecutive parts, from one to MAX_VALUE_PARTS. Nearly every block has one. */
export function splitValues<T extends Written>(values: readonly T[]): T[][] {
  const limit = Math.max(PART_BYTES, valueBytes(values) / MAX_VALUE_PARTS);
  const parts: T[][] = [[]];
  let bytes = 0;
  for (const written of values) {
    if (bytes > limit * parts.length) parts.push([]);
    parts.at(-1)!.push(written);
    bytes += written.value?.length ?? 0;
  }
  return parts;
}
