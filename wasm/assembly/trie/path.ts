/** A path has up to 256 bits, most significant first. A 0 goes left, and a 1 goes right. */
import { bitOf, isLeaf, LEVELS, leafOf, leafPath, left, PATH_ROOM, setSkip, skipOf, startOf } from './layout';

/** The number of path bits that a branch record holds. */
const SKIP_BITS: u32 = 32;

export function bitAt(path: usize, index: u32): u32 {
  return (load<u8>(path + (index >> 3)) >> <u8>(7 - (index & 7))) & 1;
}

/** The index of the first bit in which two paths differ, or 256. */
export function firstDifference(a: usize, b: usize): u32 {
  for (let i: usize = 0; i < PATH_ROOM; i += 8) {
    const difference = load<u64>(a + i) ^ load<u64>(b + i);
    if (difference !== 0) return <u32>(i << 3) + <u32>clz<u64>(bswap<u64>(difference));
  }
  return LEVELS;
}

/** 32 bits of a path, starting at any bit. Reading past the end is safe, because the leaf's digest follows. */
function window(path: usize, from: u32): u32 {
  const bits = bswap<u64>(load<u64>(path + (from >> 3)));
  return <u32>((bits << (from & 7)) >> 32);
}

/** The path of any leaf below the node. They all share the bits above it. */
export function pathBelow(node: usize): usize {
  while (!isLeaf(node)) node = left(node);
  return leafPath(leafOf(node));
}

/** Caches the path bits of the one-child levels in the branch record. */
export function noteSkip(branch: usize): void {
  const start = startOf(branch);
  if (start < bitOf(branch)) setSkip(branch, window(pathBelow(branch), start));
}

/** A bit of the path of a branch, at one of its one-child levels. */
export function skipBit(branch: usize, level: u32): u32 {
  const index = level - startOf(branch);
  if (index < SKIP_BITS) return (skipOf(branch) >> (31 - index)) & 1;
  return bitAt(pathBelow(branch), level);
}

/** The first one-child level at which a path diverges from a branch, or 256. The bits above must be equal. */
export function divergesAt(branch: usize, path: usize): u32 {
  const start = startOf(branch);
  const span = bitOf(branch) - start;
  if (span === 0) return LEVELS;
  if (span > SKIP_BITS) {
    const difference = firstDifference(path, pathBelow(branch));
    return difference < bitOf(branch) ? difference : LEVELS;
  }
  const difference = (window(path, start) ^ skipOf(branch)) >> (SKIP_BITS - span);
  return difference === 0 ? LEVELS : start + span - (32 - <u32>clz<u32>(difference));
}
