import { CodedError } from '#runtime/errors.ts';
import { equalBytes } from '../bytes.ts';
import {
  checkEncoding,
  digestOf,
  EXTENSION,
  LEAF_PREFIX,
  malformedProofError,
  type ProofHasher,
  parseLeaf,
} from './encoding.ts';
import type { Claim, Proof } from './proof.ts';
import { firstDifference, requireKey, requireWeight, TOTALS_BYTES, type TrieSpec } from './spec.ts';

/** The data to hash and fold in order to verify a proof. */
export interface ProofCheck {
  readonly proof: Proof;
  readonly path: Uint8Array;
  /** The encoding of the leaf at the end of the path, in parts. Null if the position is empty. */
  readonly leaf: readonly Uint8Array[] | null;
  /** True if the proof is invalid whatever root it folds to. */
  readonly isVoid: boolean;
}

/** The result of a verification, or the error for a malformed proof. */
export type Verdict = boolean | CodedError;

const EMPTY = new Uint8Array(0);

/** Prepares the check of each claim, hashing all keys and values in one batch. Malformed ones yield an error. */
export function prepareClaimChecks(
  hasher: ProofHasher,
  claims: readonly (Claim & { proof: Proof })[],
): (ProofCheck | CodedError)[] {
  const { spec } = hasher;
  const messages: (readonly Uint8Array[])[] = [];
  const problems = claims.map((claim) => attempt(() => checkClaim(spec, claim)));
  for (const [i, claim] of claims.entries()) {
    if (problems[i] instanceof CodedError) continue;
    if (spec.hashesPaths) messages.push([claim.key]);
    if (spec.hashesValues && isMember(spec, claim)) messages.push([claim.value ?? EMPTY]);
  }
  const hashes = hasher.sha256(messages)[Symbol.iterator]();
  const nextHash = (): Uint8Array => hashes.next().value as Uint8Array;
  return claims.map((claim, i) => {
    const problem = problems[i];
    if (problem instanceof CodedError) return problem;
    const path = spec.hashesPaths ? nextHash() : claim.key.subarray(0, spec.pathBytes);
    if (!isMember(spec, claim)) return attempt(() => askAbsence(spec, path, claim.proof));
    const body = spec.hashesValues ? nextHash() : (claim.value ?? EMPTY);
    const leaf = spec.sum ? [LEAF_PREFIX, path, body, totalsOf(claim)] : [LEAF_PREFIX, path, body];
    return { proof: claim.proof, path, leaf, isVoid: false };
  });
}

/** An empty value (in a sum trie: with weight 0) means that the key is absent. */
function isMember(spec: TrieSpec, { value, weight = 0n }: Claim): boolean {
  return (value?.length ?? 0) > 0 || (spec.sum && weight > 0n);
}

function checkClaim(spec: TrieSpec, claim: Claim & { proof: Proof }): void {
  checkProof(spec, claim.proof);
  requireKey(spec, claim.key);
  if (spec.sum) requireWeight(claim.weight ?? 0n);
}

function askAbsence(spec: TrieSpec, path: Uint8Array, proof: Proof): ProofCheck {
  const leafData = proof.nonMembershipLeafData;
  if (leafData === null) return { proof, path, leaf: null, isVoid: false };
  const leaf = parseLeaf(spec, leafData);
  if (equalBytes(leaf.path, path)) throw malformedProofError('its leaf data is the leaf of the queried key');
  // An adversarial trie could hold a leaf at the wrong position. Such a leaf proves nothing about this key.
  const isVoid = firstDifference(leaf.path, path) < proof.sideNodes.length;
  return { proof, path, leaf: [leafData], isVoid };
}

function totalsOf({ weight = 0n, count = 1n }: Claim): Uint8Array {
  const totals = new Uint8Array(TOTALS_BYTES);
  const view = new DataView(totals.buffer);
  view.setBigUint64(0, weight);
  view.setBigUint64(8, BigInt.asUintN(64, count));
  return totals;
}

/**
 * Checks the structure of a proof before anything is hashed. Sizes must be exact. The Go library is less strict:
 * without sibling data, it truncates or pads side nodes of the wrong size.
 * @throws CodedError PROOF_MALFORMED
 */
export function checkProof(spec: TrieSpec, { sideNodes, nonMembershipLeafData, siblingData }: Proof): void {
  if (sideNodes.length > spec.pathBits) throw malformedProofError('it has more side nodes than the trie has levels');
  for (const node of sideNodes) {
    if (node.length !== spec.digestBytes)
      throw malformedProofError(`a side node is not ${spec.digestBytes} bytes long`);
  }
  if (nonMembershipLeafData !== null) parseLeaf(spec, nonMembershipLeafData);
  if (siblingData !== null && sideNodes.length > 0) checkEncoding(spec, siblingData);
}

/** Verifies proofs under one root. Hashes all leaves and siblings in one batch, then folds one proof per lane. */
export function runProofChecks(
  hasher: ProofHasher,
  root: Uint8Array,
  checks: readonly (ProofCheck | CodedError)[],
): Verdict[] {
  const { spec } = hasher;
  const messages: (readonly Uint8Array[])[] = [];
  for (const check of checks) {
    if (check instanceof CodedError) continue;
    if (check.leaf !== null) messages.push(check.leaf);
    const sibling = hashedSibling(check.proof);
    if (sibling !== null) messages.push([sibling]);
  }
  const hashes = hasher.sha256(messages)[Symbol.iterator]();
  const nextDigest = (encoding: readonly Uint8Array[]): Uint8Array =>
    digestOf(spec, hashes.next().value as Uint8Array, encoding.at(-1) as Uint8Array);
  const verdicts: Verdict[] = [];
  const folds: { index: number; path: Uint8Array; digest: Uint8Array; sideNodes: readonly Uint8Array[] }[] = [];
  for (const [index, check] of checks.entries()) {
    verdicts.push(check instanceof CodedError ? check : false);
    if (check instanceof CodedError) continue;
    const { proof, path, leaf, isVoid } = check;
    const digest = leaf === null ? spec.placeholder : nextDigest(leaf);
    const sibling = hashedSibling(proof);
    const found = sibling === null ? climbed(hasher, proof) : nextDigest([sibling]);
    if (found !== null && !equalBytes(found, proof.sideNodes[0] as Uint8Array)) {
      verdicts[index] = malformedProofError('its sibling data is not the encoding of the lowest side node');
    } else if (!isVoid) {
      folds.push({ index, path, digest, sideNodes: proof.sideNodes });
    }
  }
  for (let i = 0; i < folds.length; i += hasher.lanes) {
    const group = folds.slice(i, i + hasher.lanes);
    for (const [lane, folded] of hasher.fold(group).entries()) {
      verdicts[(group[lane] as { index: number }).index] = equalBytes(root, folded);
    }
  }
  return verdicts;
}

/** The sibling's encoding, if its hash is its digest. That holds for a leaf or an inner node. */
function hashedSibling({ siblingData, sideNodes }: Proof): Uint8Array | null {
  return siblingData === null || sideNodes.length === 0 || siblingData[0] === EXTENSION ? null : siblingData;
}

/** The digest of a sibling with single-child levels, which are hashed one by one. */
function climbed(hasher: ProofHasher, { siblingData, sideNodes }: Proof): Uint8Array | null {
  if (siblingData === null || sideNodes.length === 0) return null;
  const { pathBytes, digestBytes } = hasher.spec;
  const [, start, end] = siblingData as unknown as [number, number, number];
  const path = siblingData.subarray(3, 3 + pathBytes);
  return hasher.climb(siblingData.subarray(3 + pathBytes, 3 + pathBytes + digestBytes), path, start, end);
}

function attempt<Result>(run: () => Result): Result | CodedError {
  try {
    return run();
  } catch (error) {
    if (error instanceof CodedError) return error;
    throw error;
  }
}
