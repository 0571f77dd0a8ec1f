import { signal } from '@preact/signals';

/** The keys by which views reload their data. `live.ts` advances both, also when the node is back after an outage. */

/** Changes after each refresh of the blocks. */
export const refreshCount = signal(0);
/** Changes every 15 seconds, for data that changes slowly or is costly to read. */
export const summaryCount = signal(0);
/** For data that never changes. */
export const FIXED = 0;
