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
