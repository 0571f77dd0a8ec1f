import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { fromBinary, toBinary } from '@bufbuild/protobuf';
import { toHex } from '#chain/encoding/hex.ts';
import { MerkleProofSchema } from '#chain/gen/ibc/commitment_pb.ts';
import { CommitmentProofSchema } from '#chain/gen/ibc/ics23_pb.ts';
import { PROOF_SPECS } from '#chain/ibc/ics23/specs.ts';
import { verifyMembership, verifyNonMembership } from '#chain/ibc/ics23/verify.ts';
import { hasCode } from '#runtime/errors.ts';
import { sha256 } from '#wasm/hash/hash.ts';

/** A statement about a state, with its proof. */
export interface Claim {
  readonly root: Uint8Array;
  readonly store: Uint8Array;
  readonly key: Uint8Array;
  /** Null claims that the key is absent. */
  readonly value: Uint8Array | null;
  /** A MerkleProof of two levels. */
  readonly proof: Uint8Array;
}

/** False claims that reuse the proofs of true ones. @param claims true ones about one state */
export function falsify(claims: readonly Claim[]): Claim[] {
  const present = claims.filter(({ value }) => value !== null);
  return claims.flatMap((claim, index) => [
    { ...claim, root: sha256(claim.root) },
    { ...claim, store: Buffer.from('account') },
    { ...claim, value: sha256(claim.value ?? claim.key) },
    claim.value === null ? { ...claim, key: present[index % present.length]!.key } : { ...claim, value: null },
    ...(claim.value === null ? [] : [{ ...claim, key: sha256(claim.key) }]),
  ]);
}

/** Both the Go library and our verifier must give this verdict on each claim. Without a verdict, they must agree. */
export function assertVerdicts(checker: string, claims: readonly Claim[], expected?: boolean): void {
  assert.ok(claims.length > 0);
  const lines = claims.map(toJsonLine);
  const verdicts = execFileSync(checker, { input: lines.join('\n'), encoding: 'utf8' }).split('\n');
  for (const [index, claim] of claims.entries()) {
    const [go, ours] = [JSON.parse(verdicts[index]!) as boolean, holds(claim)];
    assert.ok(go === ours && go === (expected ?? go), `Go says ${go}, and Potoroo ${ours}, of ${lines[index]}`);
  }
}

function toJsonLine({ proof, value, ...claim }: Claim): string {
  const [inner, outer] = fromBinary(MerkleProofSchema, proof).proofs.map((one) => toBinary(CommitmentProofSchema, one));
  const fields = { ...claim, value: value ?? new Uint8Array(), inner: inner!, outer: outer! };
  return JSON.stringify(Object.fromEntries(Object.entries(fields).map(([name, bytes]) => [name, toHex(bytes)])));
}

function holds({ root, store, key, value, proof }: Claim): boolean {
  try {
    if (value === null) verifyNonMembership(PROOF_SPECS.potoroo, root, [store, key], proof);
    else verifyMembership(PROOF_SPECS.potoroo, root, [store, key], value, proof);
    return true;
  } catch (error) {
    if (hasCode(error, 'IBC_PROOF_INVALID')) return false;
    throw error;
  }
}
