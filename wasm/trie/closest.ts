import { equalBytes } from '../bytes.ts';
import { LEAF_PREFIX, malformedProofError } from './encoding.ts';
import { type CompactProof, compactProof, expandProof, type Proof } from './proof.ts';
import { bitAt, TOTALS_BYTES, type TrieSpec } from './spec.ts';
import { checkProof, type ProofCheck } from './verify.ts';

/**
 * Proves that a walk along `path` ends at a leaf, if it takes the other branch wherever its own is empty. For an empty
 * trie the proof has one flip at 0, depth 0 and no value.
 */
export interface ClosestProof {
  readonly path: Uint8Array;
  /** The depths at which the path's branch was empty, ascending. */
  readonly flippedBits: readonly number[];
  readonly depth: number;
  readonly closestPath: Uint8Array;
  /** The leaf's stored value, followed in a sum trie by weight and count. Null for an empty trie. */
  readonly closestValueHash: Uint8Array | null;
  readonly closestProof: Proof;
}

/** A `ClosestProof` with minimal big-endian numbers and a compact inner proof. */
export interface CompactClosestProof {
  readonly path: Uint8Array;
  readonly flippedBits: readonly Uint8Array[];
  readonly depth: Uint8Array;
  readonly closestPath: Uint8Array;
  readonly closestValueHash: Uint8Array | null;
  readonly closestProof: CompactProof;
}

/**
 * Prepares the check that a proof shows the leaf closest to its `path`. The caller must compare that path with the one
 * it requested.
 *
 * The Go verifier binds neither the depth to the number of side nodes nor the flips to empty branches. It accepts any
 * leaf as the closest, so a claimant could choose which leaf is sampled. This verifier replays the walk bit by bit,
 * which every honest proof passes. It also treats `closestValueHash` as the stored value. The Go verifier hashes it
 * again, and so rejects honest proofs of hashed values.
 * @throws CodedError PROOF_MALFORMED
 */
export function prepareClosestCheck(spec: TrieSpec, proof: ClosestProof): ProofCheck {
  const { path, depth, closestPath, closestValueHash, closestProof } = proof;
  if (path.length !== spec.pathBytes) throw malformedProofError(`its path is not ${spec.pathBytes} bytes long`);
  checkLevel(spec, depth, spec.pathBits);
  for (const flip of proof.flippedBits) checkLevel(spec, flip, depth);
  checkProof(spec, closestProof);
  if (closestValueHash === null) {
    return { proof: closestProof, path, leaf: null, isVoid: !isEmptyTrieProof(spec, proof) };
  }
  if (closestPath.length !== spec.pathBytes)
    throw malformedProofError(`its closest path is not ${spec.pathBytes} bytes long`);
  if (spec.sum && closestValueHash.length < TOTALS_BYTES)
    throw malformedProofError('its closest value has no weight and count');
  const leaf = [LEAF_PREFIX, closestPath, closestValueHash];
  return { proof: closestProof, path: closestPath, leaf, isVoid: !isHonestWalk(spec, proof) };
}

function checkLevel(spec: TrieSpec, level: number, max: number): void {
  if (!Number.isInteger(level) || level < 0 || level > max) {
    throw malformedProofError(`it names a level that is not within 0 to ${max} of ${spec.pathBits}`, { level });
  }
}

function isEmptyTrieProof(spec: TrieSpec, proof: ClosestProof): boolean {
  return (
    proof.depth === 0 &&
    proof.flippedBits.length === 1 &&
    proof.closestProof.sideNodes.length === 0 &&
    equalBytes(proof.closestPath, spec.placeholder)
  );
}

/**
 * The strict rule: the flips are exactly the levels above the leaf where the path and the closest path differ, and the
 * path's branch is empty at each of them.
 * @throws CodedError PROOF_MALFORMED if the flips do not lead to the closest path, like the Go verifier
 */
function isHonestWalk(spec: TrieSpec, proof: ClosestProof): boolean {
  const { path, closestPath, depth, flippedBits } = proof;
  const flipped = new Set(flippedBits);
  for (let level = 0; level < depth; level++) {
    const differs = bitAt(path, level) !== bitAt(closestPath, level);
    if (differs !== flipped.has(level))
      throw malformedProofError('its flips do not lead to the closest path', { level });
  }
  const sideNodes = proof.closestProof.sideNodes;
  if (depth !== sideNodes.length || proof.closestProof.nonMembershipLeafData !== null) return false;
  return flippedBits.every((flip, i) => {
    const ascends = i === 0 || flip > (flippedBits[i - 1] as number);
    return ascends && flip < depth && equalBytes(sideNodes[depth - 1 - flip] as Uint8Array, spec.placeholder);
  });
}

export function compactClosestProof(spec: TrieSpec, proof: ClosestProof): CompactClosestProof {
  return {
    path: proof.path,
    flippedBits: proof.flippedBits.map(encodeLevel),
    depth: encodeLevel(proof.depth),
    closestPath: proof.closestPath,
    closestValueHash: proof.closestValueHash,
    closestProof: compactProof(spec, proof.closestProof),
  };
}

/** @throws CodedError PROOF_MALFORMED */
export function expandClosestProof(spec: TrieSpec, compact: CompactClosestProof): ClosestProof {
  return {
    path: compact.path,
    flippedBits: compact.flippedBits.map((bytes) => decodeLevel(spec, bytes)),
    depth: decodeLevel(spec, compact.depth),
    closestPath: compact.closestPath,
    closestValueHash: compact.closestValueHash,
    closestProof: expandProof(spec, compact.closestProof),
  };
}

/** A level is at most 256: one byte, or 01 00. */
function encodeLevel(level: number): Uint8Array {
  return level < 256 ? Uint8Array.of(level) : Uint8Array.of(level >> 8, level & 0xff);
}

function decodeLevel(spec: TrieSpec, bytes: Uint8Array): number {
  if (bytes.length > encodeLevel(spec.pathBits).length) throw malformedProofError('a level in it has too many bytes');
  return bytes.reduce((level, byte) => 256 * level + byte, 0);
}
