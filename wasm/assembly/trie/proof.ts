/** Builds proofs for the host to read: the siblings from the root down, and the node at which the walk ended. */
import { copyDigest, digestFrom, encodeBranch, encodeLeaf, fold, PLACEHOLDER } from './encode';
import { addInner, hashInner } from './inner-slots';
import {
  bitOf,
  digestBytes,
  digestOf,
  INLINE_BYTES,
  isLeaf,
  LEVELS,
  leafOf,
  leafPath,
  left,
  right,
  startOf,
  valueLength,
} from './layout';
import { bitAt, divergesAt, firstDifference, skipBit } from './path';

/** The queried path, zero-padded to 32 bytes. There are four, because four proofs are verified at once. */
export const QUERY: usize = memory.data(128, 16);
/** Sibling digests: top-down when a proof is built, and bottom-up when proofs are verified. */
export const SIDES: usize = memory.data(49152, 16);
export const SIDES_BYTES: usize = 12288;
/** How many siblings each of four proofs has, u32 each. */
export const SIDE_COUNTS: usize = memory.data(16, 16);
/** The levels at which the walk to the closest leaf found its side empty, u8 each. */
export const FLIPS: usize = memory.data(256, 16);
/** The running digests of `foldSides` and `climb`. */
export const FOLDED: usize = memory.data(256, 16);
export const FOLDED_BYTES: usize = 64;

/**
 * The result of a walk, u32 each: the number of siblings; the number of flips; the leaf reached, or 0; the reference to
 * the lowest sibling, or 0; and the length of that sibling's encoding, which follows the last digest in SIDES. The
 * length is 0 for a leaf with a long value.
 */
export const WALKED: usize = memory.data(20, 16);

let sideCount: u32 = 0;
let flipCount: u32 = 0;
let foundLeaf: usize = 0;
let sibling: usize = 0;
let siblingBytes: usize = 0;
let siblingStart: u32 = 0;

/** The leaf at QUERY, or 0. */
export function find(root: usize): usize {
  let node = root;
  while (node !== 0 && !isLeaf(node)) node = bitAt(QUERY, bitOf(node)) === 0 ? left(node) : right(node);
  if (node === 0 || firstDifference(leafPath(leafOf(node)), QUERY) < LEVELS) return 0;
  return leafOf(node);
}

/** Walks to QUERY. Returns true if a leaf has exactly that path. */
export function prove(root: usize): bool {
  begin();
  let node = root;
  while (node !== 0 && !isLeaf(node)) {
    const divergence = divergesAt(node, QUERY);
    if (divergence < LEVELS) {
      diverge(node, divergence);
      return false;
    }
    node = descend(node);
  }
  end(node);
  return foundLeaf !== 0 && firstDifference(leafPath(foundLeaf), QUERY) === LEVELS;
}

/** Walks to the leaf closest to QUERY, taking the other side wherever its own side is empty. */
export function proveClosest(root: usize): void {
  begin();
  let node = root;
  while (node !== 0 && !isLeaf(node)) {
    const bit = bitOf(node);
    for (let level = startOf(node); level < bit; level++) {
      if (bitAt(QUERY, level) !== skipBit(node, level)) store<u8>(FLIPS + flipCount++, level);
    }
    node = descend(node);
  }
  end(node);
}

function begin(): void {
  sideCount = 0;
  flipCount = 0;
  foundLeaf = 0;
  sibling = 0;
  siblingBytes = 0;
}

function end(node: usize): void {
  foundLeaf = node === 0 ? 0 : leafOf(node);
  if (sibling !== 0) siblingBytes = encodeSibling();
  report();
}

function encodeSibling(): usize {
  const target = SIDES + <usize>sideCount * digestBytes;
  if (!isLeaf(sibling)) return encodeBranch(sibling, siblingStart, target);
  const leaf = leafOf(sibling);
  return valueLength(leaf) > <u32>INLINE_BYTES ? 0 : encodeLeaf(leaf, target);
}

function report(): void {
  store<u32>(WALKED, sideCount);
  store<u32>(WALKED, flipCount, 4);
  store<u32>(WALKED, <u32>foundLeaf, 8);
  store<u32>(WALKED, <u32>sibling, 12);
  store<u32>(WALKED, <u32>siblingBytes, 16);
}

function addSide(digest: usize): void {
  copyDigest(SIDES + <usize>sideCount * digestBytes, digest);
  sideCount++;
}

/** Passes the one-child levels of a branch, and returns the child on the path's side. */
function descend(branch: usize): usize {
  const bit = bitOf(branch);
  for (let level = startOf(branch); level < bit; level++) addSide(PLACEHOLDER);
  const goesRight = bitAt(QUERY, bit) === 1;
  sibling = goesRight ? left(branch) : right(branch);
  siblingStart = bit + 1;
  addSide(digestOf(sibling));
  return goesRight ? right(branch) : left(branch);
}

/** Ends a walk that diverges within the one-child levels of a branch. The rest of the branch is the sibling. */
function diverge(branch: usize, divergence: u32): void {
  for (let level = startOf(branch); level < divergence; level++) addSide(PLACEHOLDER);
  digestFrom(branch, divergence + 1, SIDES + <usize>sideCount * digestBytes);
  sideCount++;
  sibling = branch;
  siblingStart = divergence + 1;
  siblingBytes = encodeSibling();
  report();
}

/** Computes the roots of up to four proofs in FOLDED, from the leaf digests in FOLDED, SIDES and QUERY. */
export function foldSides(proofs: u32): void {
  for (let i: u32 = 0; ; i++) {
    let slots: usize = 0;
    for (let proof: usize = 0; proof < <usize>proofs; proof++) {
      const count = load<u32>(SIDE_COUNTS + (proof << 2));
      if (i >= count) continue;
      const digest = FOLDED + proof * FOLDED_BYTES;
      const side = SIDES + proof * SIDES_BYTES + <usize>i * digestBytes;
      if (bitAt(QUERY + (proof << 5), count - 1 - i) === 0) addInner(slots++, digest, side, digest);
      else addInner(slots++, side, digest, digest);
    }
    if (slots === 0) return;
    hashInner(slots);
  }
}

/** Moves the digest in FOLDED from level `to` up to level `from` along QUERY, with empty siblings. */
export function climb(from: u32, to: u32): void {
  for (let level = to; level > from; level--) fold(FOLDED, bitAt(QUERY, level - 1), PLACEHOLDER);
}
