import type { TotalsCheckpoint } from './checkpoint-schema.ts';

/** An encoded checkpoint, and the number of rows that did not fit. */
interface Fitted {
  readonly bytes: Uint8Array;
  readonly missing: number;
}

/** Encodes as many leading rows of a checkpoint as fit within the limit. */
export function encodeWithinLimit(
  note: TotalsCheckpoint,
  limitBytes: number,
  encode: (note: TotalsCheckpoint) => Uint8Array,
): Fitted {
  for (let rows = note.rows; ;) {
    const bytes = encode({ ...note, rows });
    if (bytes.length <= limitBytes || rows.length === 0) return { bytes, missing: note.rows.length - rows.length };
    // Rows differ in length, so this retries with slightly fewer than the average size predicts.
    rows = rows.slice(0, Math.floor((rows.length * limitBytes * 0.95) / bytes.length));
  }
}
