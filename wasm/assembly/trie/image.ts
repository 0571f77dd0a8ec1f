/**
 * Copies a trie out of this memory and back without hashing. An image lists the nodes, each branch after its children,
 * and has no addresses. Only for plain tries that hash their values.
 *
 * Leaf: 0 LEAF_TAG · 1 path · 33 digest · 65 digest of the value.
 * Branch: 0 BRANCH_TAG · 1 start u8 · 2 bit u8 · 3 the 32 path bits from `start` u32 · 7 digest.
 *
 * Both directions work in parts. Between them the host keeps a stack of nodes: u32 words, of which the first is their number.
 */
import { hasRoom, newBranch, newLeaf } from './arena';
import {
  bitOf,
  digestOf,
  HASH_BYTES,
  isLeaf,
  LEVELS,
  leafOf,
  leafPath,
  left,
  right,
  setChildren,
  setDirty,
  setLevels,
  setSkip,
  setValueLength,
  skipOf,
  startOf,
} from './layout';

const LEAF_TAG: u8 = 0;
const BRANCH_TAG: u8 = 1;
const LEAF_BYTES: usize = 97;
const BRANCH_BYTES: usize = 39;
/** Added to a branch on the stack whose children have been pushed. Records are aligned to 8 bytes. */
const EXPANDED: usize = 2;

/** The errors of `readImage`. */
const FULL: i32 = -1;
const MALFORMED: i32 = -2;

/** Writes the next nodes, and returns their length in bytes. The stack begins with the root, and ends empty. */
export function writeImage(stack: usize, target: usize, room: usize): usize {
  let at = target;
  while (load<u32>(stack) > 0 && at + LEAF_BYTES <= target + room) {
    const node = pop(stack);
    if (isLeaf(node)) {
      store<u8>(at, LEAF_TAG);
      copyWords(at + 1, leafPath(leafOf(node)), LEAF_BYTES - 1);
      at += LEAF_BYTES;
    } else if ((node & EXPANDED) !== 0) {
      writeBranch(node - EXPANDED, at);
      at += BRANCH_BYTES;
    } else {
      push(stack, node + EXPANDED);
      push(stack, right(node));
      push(stack, left(node));
    }
  }
  return at - target;
}

function writeBranch(branch: usize, at: usize): void {
  store<u8>(at, BRANCH_TAG);
  store<u8>(at, startOf(branch), 1);
  store<u8>(at, bitOf(branch), 2);
  store<u32>(at, skipOf(branch), 3);
  copyWords(at + 7, digestOf(branch), HASH_BYTES);
}

/**
 * Reads one part, and returns the number of its leaves, or an error. The stack begins empty, and ends with the root.
 * The host owns a reference to each node on it, also after an error.
 */
export function readImage(stack: usize, source: usize, bytes: usize): i32 {
  if (!hasRoom(bytes / LEAF_BYTES, bytes / BRANCH_BYTES, 0)) return FULL;
  const end = source + bytes;
  let leaves = 0;
  for (let at = source; at < end;) {
    const tag = load<u8>(at);
    if (tag === LEAF_TAG && at + LEAF_BYTES <= end && load<u32>(stack) <= LEVELS) {
      push(stack, readLeaf(at));
      at += LEAF_BYTES;
      leaves++;
    } else if (tag === BRANCH_TAG && at + BRANCH_BYTES <= end && canJoin(stack, at)) {
      const rightNode = pop(stack);
      push(stack, readBranch(at, pop(stack), rightNode));
      at += BRANCH_BYTES;
    } else {
      return MALFORMED;
    }
  }
  return leaves;
}

/** Levels must grow downwards, because every walk relies on a depth of at most LEVELS. */
function canJoin(stack: usize, at: usize): bool {
  const count = <usize>load<u32>(stack);
  const bit = <u32>load<u8>(at, 2);
  if (count < 2 || <u32>load<u8>(at, 1) > bit) return false;
  const top = stack + (count << 2);
  return startsAt(load<u32>(top), bit + 1) && startsAt(load<u32>(top - 4), bit + 1);
}

function startsAt(node: usize, level: u32): bool {
  return isLeaf(node) || startOf(node) === level;
}

function readLeaf(at: usize): usize {
  const leaf = newLeaf();
  setValueLength(leaf, <u32>HASH_BYTES);
  copyWords(leafPath(leaf), at + 1, LEAF_BYTES - 1);
  return leaf + 1;
}

function readBranch(at: usize, leftNode: usize, rightNode: usize): usize {
  const branch = newBranch();
  setChildren(branch, leftNode, rightNode);
  setLevels(branch, load<u8>(at, 1), load<u8>(at, 2));
  setDirty(branch, false);
  setSkip(branch, load<u32>(at, 3));
  copyWords(digestOf(branch), at + 7, HASH_BYTES);
  return branch;
}

/** `memory.copy` calls into the engine, which takes longer than so few bytes do. */
function copyWords(target: usize, source: usize, bytes: usize): void {
  for (let at: usize = 0; at < bytes; at += 8) store<u64>(target + at, load<u64>(source + at));
}

function push(stack: usize, node: usize): void {
  const count = load<u32>(stack) + 1;
  store<u32>(stack, count);
  store<u32>(stack + ((<usize>count) << 2), <u32>node);
}

function pop(stack: usize): usize {
  const count = load<u32>(stack);
  store<u32>(stack, count - 1);
  return load<u32>(stack + ((<usize>count) << 2));
}
