/** The chain's height over time, so that a lag can be told in seconds whatever the block time is. */
import { max, min } from '#chain/encoding/bigint.ts';

export interface Head {
  readonly height: bigint;
  readonly atMs: number;
}

/**
 * Returns the heads, newest first, with one that is at least `keepMs` old if there is any.
 * @param allowance a head that falls by more starts a new history, because the earlier ones were of no use
 */
export function addHead(heads: readonly Head[], head: Head, allowance: bigint, keepMs: number): Head[] {
  if (heads[0] !== undefined && head.height + allowance < heads[0].height) return [head];
  const kept = heads.filter((_, i) => i === 0 || head.atMs - heads[i - 1]!.atMs < keepMs);
  return [head, ...kept.map(({ height, atMs }) => ({ height: min(height, head.height), atMs }))];
}

/** The height that the chain had been seen to reach by then. */
export function findHeadBy(heads: readonly Head[], atMs: number): bigint | undefined {
  return heads.find((head) => head.atMs <= atMs)?.height;
}

/** Interpolates between two heads. Before the first, it assumes a block every `blockMs`. @param heads not empty */
export function estimateHeadAt(heads: readonly Head[], atMs: number, blockMs: number): bigint {
  const index = heads.findIndex((head) => head.atMs <= atMs);
  const [before, after] = index < 0 ? [undefined, heads.at(-1)] : [heads[index], heads[index - 1]];
  if (after === undefined) return before!.height;
  if (before === undefined) return max(0n, after.height - BigInt(Math.ceil((after.atMs - atMs) / blockMs)));
  const share = (atMs - before.atMs) / (after.atMs - before.atMs);
  return before.height + BigInt(Math.floor(share * Number(after.height - before.height)));
}
