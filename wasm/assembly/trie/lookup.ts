/** Looks for many keys at once. They go down level by level together, so that the machine waits for the memory of all at once. */
import { bitOf, isLeaf, LEVELS, leafOf, leafPath, left, PATH_ROOM, right } from './layout';
import { bitAt, firstDifference } from './path';
import { pathsOf } from './stage';

/** A node for each key of a batch, u32; in the end its leaf, or 0. */
export const FOUND: usize = memory.data(4096, 16);

/** The leaves of `count` keys of `keyBytes` each, which follow each other from `keys`, in a trie that is not empty: to FOUND. */
export function findEach(root: usize, count: u32, keys: usize, keyBytes: i32): void {
  const paths = pathsOf(count, keys, keyBytes);
  for (let i: usize = 0; i < <usize>count; i++) store<u32>(FOUND + (i << 2), <u32>root);
  let goesOn = true;
  while (goesOn) {
    goesOn = false;
    for (let i: usize = 0; i < <usize>count; i++) {
      const node = <usize>load<u32>(FOUND + (i << 2));
      if (isLeaf(node)) continue;
      const next = select<usize>(right(node), left(node), bitAt(paths + i * PATH_ROOM, bitOf(node)));
      store<u32>(FOUND + (i << 2), <u32>next);
      goesOn = true;
    }
  }
  for (let i: usize = 0; i < <usize>count; i++) {
    const leaf = leafOf(<usize>load<u32>(FOUND + (i << 2)));
    const isSame = firstDifference(leafPath(leaf), paths + i * PATH_ROOM) === LEVELS;
    store<u32>(FOUND + (i << 2), isSame ? <u32>leaf : 0);
  }
}
