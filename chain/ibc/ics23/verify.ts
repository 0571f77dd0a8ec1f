import { decodeCanonical, type Format } from '../../encoding/canonical.ts';
import { equalBytes } from '../../encoding/hex.ts';
import { nullIfInvalid } from '../../encoding/invalid-data.ts';
import { MerkleProofSchema } from '../../gen/ibc/commitment_pb.ts';
import type { CommitmentProof, ProofSpec } from '../../gen/ibc/ics23_pb.ts';
import { rootOfAbsence } from './absence.ts';
import { requireProof, rootOfExistence } from './existence.ts';
import type { ProofSpecs } from './specs.ts';

/** A proof of absence carries the values of both neighbours. Only the transaction that holds it limits their size. */
const MERKLE_PROOF: Format<typeof MerkleProofSchema> = {
  schema: MerkleProofSchema,
  name: 'Merkle proof',
  prefix: 'PROOF',
  maxBytes: Number.POSITIVE_INFINITY,
  mustBeSparse: true,
};

/** The name of a store (the commitment prefix), and a key in it. */
export type MerklePath = readonly [store: Uint8Array, key: Uint8Array];

/**
 * Verifies that a key has this value in the state with this root.
 * @param specs an entry of `PROOF_SPECS`
 * @param proof an encoded MerkleProof
 * @throws IBC_PROOF_INVALID
 */
export function verifyMembership(
  specs: ProofSpecs,
  root: Uint8Array,
  path: MerklePath,
  value: Uint8Array,
  proof: Uint8Array,
): void {
  verifyChained(specs, root, path, value, proof);
}

/** Like verifyMembership, for a key without a value. @throws IBC_PROOF_INVALID */
export function verifyNonMembership(specs: ProofSpecs, root: Uint8Array, path: MerklePath, proof: Uint8Array): void {
  verifyChained(specs, root, path, null, proof);
}

function verifyChained(
  [storeSpec, rootSpec]: ProofSpecs,
  root: Uint8Array,
  [store, key]: MerklePath,
  value: Uint8Array | null,
  bytes: Uint8Array,
): void {
  const proofs = nullIfInvalid(() => decodeCanonical(MERKLE_PROOF, bytes))?.proofs;
  requireProof(proofs?.length === 2, 'it is not a canonical MerkleProof of two levels');
  const storeRoot = provenRoot(storeSpec, proofs[0]!, key, value);
  requireProof(equalBytes(provenRoot(rootSpec, proofs[1]!, store, storeRoot), root), 'it leads to another state hash');
}

/**
 * The root of the one tree in which the proof shows that `key` has `value`.
 * @param value null for an absent key
 * @throws IBC_PROOF_INVALID
 */
export function provenRoot(
  spec: ProofSpec,
  { proof }: CommitmentProof,
  key: Uint8Array,
  value: Uint8Array | null,
): Uint8Array {
  if (value === null) {
    requireProof(proof.case === 'nonexist', 'it is not a proof of absence');
    return rootOfAbsence(spec, proof.value, key);
  }
  requireProof(proof.case === 'exist', 'it is not a proof of presence');
  requireProof(equalBytes(proof.value.key, key), 'it is for another key');
  requireProof(equalBytes(proof.value.value, value), 'it shows another value');
  return rootOfExistence(spec, proof.value);
}
