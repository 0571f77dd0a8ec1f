import * as z from 'zod';

const count = z.number().min(0);
const position = z.int().min(0);

/**
 * The checkpoint that telemetry saves for its next incarnation. Names repeat thousands of times, so rows refer to
 * tables. A row holds the actor index, the metric index, the series key, the earlier total and the current count.
 */
export const checkpointSchema = z.strictObject({
  version: z.literal(1),
  actors: z.array(z.tuple([z.string(), z.int().min(1)])),
  metrics: z.array(z.string()),
  rows: z.array(z.tuple([position, position, z.string(), count, count])),
});

export type TotalsCheckpoint = z.infer<typeof checkpointSchema>;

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
  for (let rows = note.rows; ; ) {
    const bytes = encode({ ...note, rows });
    if (bytes.length <= limitBytes || rows.length === 0) return { bytes, missing: note.rows.length - rows.length };
    // Rows differ in length, so this retries with slightly fewer than the average size predicts.
    rows = rows.slice(0, Math.floor((rows.length * limitBytes * 0.95) / bytes.length));
  }
}
