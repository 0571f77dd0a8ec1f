/**
 * Sparse Merkle tries and sum tries, held entirely in this memory. The host identifies a trie by its root, and owns one
 * reference to it. An update creates a new root that shares unchanged nodes. See trie/layout.ts for the records.
 */

import { hashOne } from './sha256/one';
import { giveRegion, hasRoom, resetArena, takeRegion } from './trie/arena';
import { changeCount, closeChanges, dropChanges, orderChanges } from './trie/changes';
import { prepareInner } from './trie/inner-slots';
import { pathBytes, retain, setLayout } from './trie/layout';
import { countNew, mergeChanges } from './trie/merge';
import { QUERY } from './trie/proof';
import { seal } from './trie/seal';
import { openStage, prepareStage } from './trie/stage';

export { branches, leaves, release, usedBytes } from './trie/arena';
export { readImage, writeImage } from './trie/image';
export { digestOf, leafDigest, leafPath, retain, valueAt, valueLength } from './trie/layout';
export { growth } from './trie/merge';
export {
  climb,
  FLIPS,
  FOLDED,
  FOLDED_BYTES,
  find,
  foldSides,
  prove,
  proveClosest,
  QUERY,
  SIDE_COUNTS,
  SIDES,
  SIDES_BYTES,
  WALKED,
} from './trie/proof';
export {
  BATCH_MAX,
  DELETE_FLAGS,
  HASHES,
  hashMessages,
  KEY_OFFSETS,
  stageBatch,
  VALUE_OFFSETS,
  WEIGHTS,
} from './trie/stage';

/** An error value. It cannot be a root: it is odd, and no leaf has that address. */
export const NO_ROOM: usize = 0xffffffff;

/** The buffer to which the host writes keys, values and encodings. */
let input: usize = 0;
let inputBytes: usize = 0;

/** Must be called once, before any other function. */
export function configure(sum: bool, values: bool, paths: bool, bytes: usize, limitBytes: usize): void {
  setLayout(sum, values, paths, bytes);
  resetArena(limitBytes);
  prepareInner();
  prepareStage();
}

/** The address of an input buffer of at least `bytes`, or 0 if memory is exhausted. */
export function openInput(bytes: usize): usize {
  if (bytes <= inputBytes) return input;
  const larger = takeRegion(bytes);
  if (larger === 0) return 0;
  if (input !== 0) giveRegion(input, inputBytes);
  input = larger;
  inputBytes = bytes;
  return input;
}

/** Starts an update. Returns false if its leaves do not fit. */
export function open(count: u32): bool {
  return openStage(count);
}

/** Aborts the open update. */
export function abandon(): void {
  dropChanges();
}

/**
 * Applies the changes staged since `open`, and returns the new root, to which the host owns a reference. Returns
 * NO_ROOM if the branches might not fit. Nothing has changed then, and the update is still open.
 * @param consume takes over the host's reference to the old root, so that unshared nodes can change in place
 * @param size the number of leaves in the old trie
 */
export function commit(root: usize, consume: bool, size: u32): usize {
  orderChanges();
  if (!hasRoomToMerge(root, consume, size)) return NO_ROOM;
  if (root !== 0 && !consume) retain(root);
  const merged = mergeChanges(root, changeCount());
  closeChanges();
  seal();
  return merged;
}

/**
 * Each change may need a new branch, and a copy of each branch on its path. The copies are first estimated from the
 * size of the trie, and counted exactly only if the estimate does not fit.
 */
function hasRoomToMerge(root: usize, consume: bool, size: u32): bool {
  const count = changeCount();
  const most = <u64>count + min<u64>(<u64>count * (pathBytes << 3), size);
  return hasRoom(0, most, 0) || hasRoom(0, countNew(root, !consume), 0);
}

/** Writes to QUERY the path of the key of `length` bytes in the input buffer. */
export function hashKey(length: usize): void {
  hashOne(input, length, QUERY);
}
