/**
 * Prefetches the nodes that an update will touch. A single descent has a cache miss at each level. Here many changes
 * descend level by level together, so their misses overlap.
 */
import { changeBit, changedLeaf } from './changes';
import { bitOf, digestBytes, digestOf, isLeaf, left, right } from './layout';

/** The number of changes that descend together. They touch about 20 nodes each, which fit in the L2 cache. */
export const TOGETHER: u32 = 256;
const CURSORS: usize = memory.data(1024, 16);

/** Stops the compiler from removing the loads below. */
let _seen: u32 = 0;

/** Prefetches below a branch for the changes in [from, to), at most TOGETHER of them. */
export function warm(branch: usize, from: u32, to: u32): void {
  for (let i = from; i < to; i++) store<u32>(CURSORS + ((<usize>(i - from)) << 2), <u32>branch);
  let goesOn = true;
  while (goesOn) {
    goesOn = false;
    for (let i = from; i < to; i++) {
      const cursor = CURSORS + ((<usize>(i - from)) << 2);
      const node = <usize>load<u32>(cursor);
      if (isLeaf(node)) continue;
      const goesRight = changeBit(i, bitOf(node)) !== 0;
      store<u32>(cursor, <u32>(goesRight ? right(node) : left(node)));
      touch(goesRight ? left(node) : right(node));
      goesOn = true;
    }
  }
}

/** Prefetches the new leaves of the changes in [from, to). In memory they are in staging order, not path order. */
export function warmLeaves(from: u32, to: u32): void {
  for (let i = from; i < to; i++) touch(changedLeaf(i) + 1);
}

/** Loads the reference count and digest of a sibling. A copy of its parent increments one and hashes the other. */
function touch(node: usize): void {
  _seen ^= load<u32>(node & ~1) ^ load<u32>(digestOf(node) + digestBytes - 4);
}
