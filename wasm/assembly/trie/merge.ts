/**
 * Merges sorted changes into a trie. The result is canonical: a one-child level is never a node, so roots and proofs do
 * not depend on history.
 *
 * Every function consumes one reference to the node that it is given, and returns one to its result. An unshared node
 * is changed in place. A shared node is copied, and its children each gain a reference. A result may keep its old start
 * level. The caller corrects it with `withStart`, so an unchanged node is neither copied nor hashed again.
 */
import { freeBranch, freeLeaf, newBranch, release } from './arena';
import { changeCount, changeDifference, changedLeaf, differenceFrom, firstWithBit } from './changes';
import {
  bitOf,
  DELETES,
  forget,
  isLeaf,
  LEVELS,
  leafOf,
  leafPath,
  left,
  referencesOf,
  retain,
  right,
  setChildren,
  setDirty,
  setLevels,
  setSkip,
  skipOf,
  startOf,
  sums,
  valueAt,
  valueLength,
} from './layout';
import { bitAt, divergesAt, noteSkip, skipBit } from './path';
import { mustSeal, seal } from './seal';
import { TOGETHER, warm, warmLeaves } from './warm';

/** The net number of leaves that the update added. */
export let growth: i32 = 0;
/** Counts the leaves that were added, replaced or deleted. It may wrap around. */
let edits: u32 = 0;

/** Applies `count` changes, and returns the new root. */
export function mergeChanges(root: usize, count: u32): usize {
  growth = 0;
  if (root !== 0 && !isLeaf(root) && count > 1 && count <= TOGETHER) warm(root, 0, count);
  const merged = merge(root, 0, count);
  return merged === 0 ? 0 : withStart(merged, 0);
}

function merge(node: usize, from: u32, to: u32): usize {
  if (from === to) return node;
  if (node === 0) return build(from, to);
  if (isLeaf(node)) return mergeLeaf(node, from, to);
  // The changes are sorted, so the first or the last diverges earliest from the node.
  const divergence = min<u32>(
    divergesAt(node, leafPath(changedLeaf(from))),
    divergesAt(node, leafPath(changedLeaf(to - 1))),
  );
  if (divergence < LEVELS) return split(node, divergence, skipBit(node, divergence), from, to);
  const middle = firstWithBit(bitOf(node), from, to);
  return referencesOf(node) === 1 ? changeInPlace(node, from, middle, to) : changeCopy(node, from, middle, to);
}

/**
 * An upper bound on the branches that the merge creates: one for each leaf that it sets, and a copy of each shared
 * branch on the path of a change or beside it, where a deletion may lift it. `shared` says whether the root is shared.
 */
export function countNew(root: usize, shared: bool): u64 {
  const count = changeCount();
  let branches: u64 = root === 0 ? 0 : countCopies(root, shared, 0, count);
  for (let i: u32 = 0; i < count; i++) if (valueLength(changedLeaf(i)) !== DELETES) branches++;
  return branches;
}

/** The descendants of a shared branch are shared too. */
function countCopies(node: usize, shared: bool, from: u32, to: u32): u64 {
  if (isLeaf(node)) return 0;
  const isShared = shared || referencesOf(node) > 1;
  const own: u64 = isShared ? 1 : 0;
  if (from === to) return own;
  const middle = firstWithBit(bitOf(node), from, to);
  return own + countCopies(left(node), isShared, from, middle) + countCopies(right(node), isShared, middle, to);
}

/**
 * Merges into one child of a branch that receives `count` changes. A large update is split into groups of up to
 * TOGETHER changes. Each group is prefetched, merged and hashed while it is in the CPU cache.
 */
function mergeChild(child: usize, from: u32, to: u32, count: u32): usize {
  if (count <= TOGETHER || to - from > TOGETHER || to - from <= 1) return merge(child, from, to);
  warmLeaves(from, to);
  if (child !== 0 && !isLeaf(child)) warm(child, from, to);
  const merged = merge(child, from, to);
  seal();
  return merged;
}

/** Builds a subtree from changes alone. */
function build(from: u32, to: u32): usize {
  if (to - from === 1) return put(from);
  const bit = changeDifference(from, to - 1);
  const middle = firstWithBit(bit, from, to);
  return join(mergeChild(0, from, middle, to - from), mergeChild(0, middle, to, to - from), bit);
}

function put(i: u32): usize {
  const leaf = changedLeaf(i);
  if (valueLength(leaf) === DELETES) {
    freeLeaf(leaf);
    return 0;
  }
  growth++;
  edits++;
  return leaf + 1;
}

function mergeLeaf(node: usize, from: u32, to: u32): usize {
  const path = leafPath(leafOf(node));
  const divergence = min<u32>(differenceFrom(from, path), differenceFrom(to - 1, path));
  if (divergence < LEVELS) return split(node, divergence, bitAt(path, divergence), from, to);
  const leaf = changedLeaf(from);
  if (valueLength(leaf) === DELETES) {
    growth--;
    edits++;
    freeLeaf(leaf);
    release(node);
    return 0;
  }
  if (hasSameValue(leaf, leafOf(node))) {
    freeLeaf(leaf);
    return node;
  }
  edits++;
  release(node);
  return leaf + 1;
}

function hasSameValue(a: usize, b: usize): bool {
  const length = valueLength(a);
  if (length !== valueLength(b)) return false;
  if (memory.compare(valueAt(a), valueAt(b), length) !== 0) return false;
  // The totals of a leaf follow the hash in its digest.
  return !sums || memory.compare(a + 40 + 32, b + 40 + 32, 16) === 0;
}

/** Splits the changes at `bit`. The whole node goes to `side`. */
function split(node: usize, bit: u32, side: u32, from: u32, to: u32): usize {
  const middle = firstWithBit(bit, from, to);
  const leftNode = merge(side === 0 ? node : 0, from, middle);
  const rightNode = merge(side === 1 ? node : 0, middle, to);
  return join(leftNode, rightNode, bit);
}

/** Joins two subtrees under a new branch. If one is empty, returns the other. */
function join(leftNode: usize, rightNode: usize, bit: u32): usize {
  if (leftNode === 0) return rightNode;
  if (rightNode === 0) return leftNode;
  const branch = newBranch();
  setLevels(branch, bit, bit);
  setChildren(branch, withStart(leftNode, bit + 1), withStart(rightNode, bit + 1));
  setDirty(branch, false);
  mustSeal(branch);
  return branch;
}

function changeInPlace(branch: usize, from: u32, middle: u32, to: u32): usize {
  const editsBefore = edits;
  const newLeft = mergeChild(left(branch), from, middle, to - from);
  const newRight = mergeChild(right(branch), middle, to, to - from);
  if (newLeft === 0 || newRight === 0) {
    freeBranch(branch);
    return newLeft === 0 ? newRight : newLeft;
  }
  const bit = bitOf(branch);
  setChildren(branch, withStart(newLeft, bit + 1), withStart(newRight, bit + 1));
  if (edits !== editsBefore) mustSeal(branch);
  return branch;
}

/** Changes a shared branch. Its children are retained before the merge, so that they are not changed in place. */
function changeCopy(branch: usize, from: u32, middle: u32, to: u32): usize {
  const oldLeft = left(branch);
  const oldRight = right(branch);
  retain(oldLeft);
  retain(oldRight);
  const newLeft = mergeChild(oldLeft, from, middle, to - from);
  const newRight = mergeChild(oldRight, middle, to, to - from);
  if (newLeft === oldLeft && newRight === oldRight) {
    forget(oldLeft);
    forget(oldRight);
    return branch;
  }
  forget(branch);
  if (newLeft === 0) return newRight;
  if (newRight === 0) return newLeft;
  return copyOf(branch, newLeft, newRight);
}

function copyOf(branch: usize, leftNode: usize, rightNode: usize): usize {
  const copy = newBranch();
  const bit = bitOf(branch);
  setLevels(copy, startOf(branch), bit);
  setSkip(copy, skipOf(branch));
  setChildren(copy, withStart(leftNode, bit + 1), withStart(rightNode, bit + 1));
  setDirty(copy, false);
  mustSeal(copy);
  return copy;
}

/** The same subtree with its one-child levels beginning at `start`. A leaf is the same at any depth. */
function withStart(node: usize, start: u32): usize {
  if (isLeaf(node) || startOf(node) === start) return node;
  let branch = node;
  if (referencesOf(node) !== 1) {
    retain(left(node));
    retain(right(node));
    forget(node);
    branch = copyOf(node, left(node), right(node));
  }
  setLevels(branch, start, bitOf(branch));
  noteSkip(branch);
  mustSeal(branch);
  return branch;
}
