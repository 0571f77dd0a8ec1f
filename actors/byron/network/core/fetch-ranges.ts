import type { OfferedHeader } from './header.ts';

/** Blocks per request. Blocks that arrive together are verified together. */
const RANGE_BLOCKS = 500;
const RANGE_BYTES = 2_000_000;

/** Splits consecutive blocks into ranges. @param k some servers end a range after k + 1 blocks */
export function splitIntoRanges(run: readonly OfferedHeader[], k: number): readonly (readonly OfferedHeader[])[] {
  const ranges: OfferedHeader[][] = [];
  const most = Math.min(RANGE_BLOCKS, k + 1);
  let bytes = Number.POSITIVE_INFINITY;
  for (const block of run) {
    const current = ranges.at(-1);
    bytes += block.size;
    // The first block may be one that is stored only together with its successor.
    if (current && current.length < most && (bytes <= RANGE_BYTES || block === run[1])) {
      current.push(block);
    } else {
      ranges.push([block]);
      bytes = block.size;
    }
  }
  return ranges;
}
