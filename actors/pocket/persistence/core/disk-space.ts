const MIB = 2 ** 20;
/** The space that the chain never takes. The minimum is what the write-ahead log takes during pruning. */
const FLOOR = { share: 1 / 20, minBytes: 64 * MIB, maxBytes: 256 * MIB };
/** The part of the floor that a file holds for pruning. The rest takes what the node writes between measurements. */
const RESERVE_SHARE = 3 / 4;
/** With more free space than this, the reserve needs no file to hold it. */
const ROOMY_BYTES = 2_048 * MIB;
const MAX_GROWTH_BYTES = 64 * MIB;

/** The volume of the embedded server. */
export interface DiskSpace {
  readonly totalBytes: number;
  readonly freeBytes: number;
  /** The size of the reserve file, which keeps other programs from taking the space that pruning needs. */
  readonly reservedBytes: number;
}

/**
 * How much must be freed before the node commits blocks; 0 if nothing. The reserve file counts as free, so creating it
 * never stops the node, and deleting it does not let blocks use up what pruning needs.
 */
export function bytesToFree({ totalBytes, freeBytes, reservedBytes }: DiskSpace): number {
  const floor = floorOf(totalBytes);
  return Math.max(0, floor - freeBytes - Math.min(reservedBytes, reserveOf(floor)));
}

/** How much to add to the reserve file now. It leaves the whole floor free, because a pruning run may be using that. */
export function reserveGrowth({ totalBytes, freeBytes, reservedBytes }: DiskSpace): number {
  if (freeBytes > ROOMY_BYTES) return 0;
  const floor = floorOf(totalBytes);
  return Math.max(0, Math.min(MAX_GROWTH_BYTES, reserveOf(floor) - reservedBytes, freeBytes - floor));
}

function floorOf(totalBytes: number): number {
  // Some file systems report no size.
  if (totalBytes === 0) return 0;
  return Math.min(FLOOR.maxBytes, Math.max(FLOOR.minBytes, Math.floor(FLOOR.share * totalBytes)));
}

function reserveOf(floor: number): number {
  return Math.floor(RESERVE_SHARE * floor);
}
