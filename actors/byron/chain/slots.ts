import type { Genesis } from './genesis.ts';

/** Start of a slot in Unix milliseconds. An update of the slot duration does not affect it. */
export function slotStart_ms({ startTime_s, parameters }: Genesis, slot: bigint): number {
  return startTime_s * 1000 + Number(slot * parameters.slotDuration);
}

/** The slot at a given time; negative before the chain starts. */
export function slotAt({ startTime_s, parameters }: Genesis, now_ms: number): bigint {
  return BigInt(Math.floor((now_ms - startTime_s * 1000) / Number(parameters.slotDuration)));
}
