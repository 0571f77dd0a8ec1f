import { sign, verify } from '#wasm/ed25519/ed25519.ts';
import type { SignedMessage } from '#wasm/ed25519/verify-format.ts';
import { type MerklePath, type MerkleTree, merklePath, merkleTree, rootOfPath } from '../encoding/merkle.ts';

/**
 * A batch has one signature, over the Merkle root of its leaves. Each leaf can be proved alone with its path. The
 * signed message is longer than 32 bytes, as the VRF requires of everything signed with the same key (ecvrf.ts).
 */

/** The client signs requests, and the servicer signs responses. */
export type BatchSide = 'request' | 'response';

/** A batch signature with the path of one leaf. */
export interface BatchSignature extends MerklePath {
  readonly signature: Uint8Array;
}

export interface SignedBatch {
  readonly tree: MerkleTree;
  readonly signature: Uint8Array;
}

const DOMAINS: Readonly<Record<BatchSide, Uint8Array>> = {
  request: new TextEncoder().encode('potoroo/relay/request/1\n'),
  response: new TextEncoder().encode('potoroo/relay/response/1\n'),
};

/** @param leaves canonical RelayMeta or RelayResult, in their order, at least one */
export function signBatch(side: BatchSide, seed: Uint8Array, leaves: readonly Uint8Array[]): SignedBatch {
  const tree = merkleTree(leaves);
  return { tree, signature: sign(seed, signBytes(side, tree.at(-1)!)) };
}

/** The bytes that `signBatch` signs, for a key that is held elsewhere. */
export function batchSignBytes(side: BatchSide, leaves: readonly Uint8Array[]): Uint8Array {
  return signBytes(side, merkleTree(leaves).at(-1)!);
}

/** A batch with its Merkle tree, whose signature is not yet verified. */
export function unverifiedBatch(
  side: BatchSide,
  publicKey: Uint8Array,
  leaves: readonly Uint8Array[],
  signature: Uint8Array,
): { batch: SignedBatch; signed: SignedMessage } {
  const tree = merkleTree(leaves);
  return { batch: { tree, signature }, signed: { publicKey, message: signBytes(side, tree.at(-1)!), signature } };
}

/** True if the key has signed these leaves together. */
export function verifyBatch(
  side: BatchSide,
  key: Uint8Array,
  leaves: readonly Uint8Array[],
  signature: Uint8Array,
): boolean {
  return verify(key, batchSignBytes(side, leaves), signature);
}

export function leafSignature({ tree, signature }: SignedBatch, index: number): BatchSignature {
  return { signature, ...merklePath(tree, index) };
}

/** True if the key has signed a batch with this leaf. */
export function verifyLeaf(
  side: BatchSide,
  key: Uint8Array,
  leaf: Uint8Array,
  proof: BatchSignature,
  isValid = verify,
): boolean {
  const root = rootOfPath(leaf, proof);
  return root !== null && isValid(key, signBytes(side, root), proof.signature);
}

function signBytes(side: BatchSide, root: Uint8Array): Uint8Array {
  return Buffer.concat([DOMAINS[side], root]);
}
