import type { Genesis } from './genesis.ts';

/** Start of a slot in Unix milliseconds. An update of the slot duration does not affect it. */
export function slotStartMs({ startTimeSeconds, parameters }: Genesis, slot: bigint): number {
  return startTimeSeconds * 1000 + Number(slot * parameters.slotDuration);
}

/** The slot at a given time; negative before the chain starts. */
export function slotAt({ startTimeSeconds, parameters }: Genesis, nowMs: number): bigint {
  return BigInt(Math.floor((nowMs - startTimeSeconds * 1000) / Number(parameters.slotDuration)));
}
