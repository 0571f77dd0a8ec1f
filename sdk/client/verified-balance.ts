import { toHex } from '../../actors/pocket/chain/encoding/hex.ts';
import { type StateProof, type Trust, verifyStateProof } from '../../actors/pocket/chain/state/proofs/state-proof.ts';
import { CodedError } from '../../runtime/errors.ts';

export interface VerifiedBalance {
  readonly amount: bigint;
  /** The height of the state that was proven. */
  readonly height: bigint;
  /** The time of that block, in ms since the epoch. */
  readonly timestampMs: number;
  /** The verified header. Pass it to the next call, to follow changes of the validator set. */
  readonly trust: Trust;
}

/**
 * Verifies that a proof is valid and about this account.
 * @param address 40 lower-case hex digits
 * @throws PROOF_*, LIGHT_*, QC_*
 */
export function verifyBalance(proof: StateProof, address: string, trust: Trust): VerifiedBalance {
  const { tree, key, value, header } = verifyStateProof(proof, trust);
  if (tree !== 'account' || toHex(key) !== address)
    throw new CodedError('PROOF_WRONG', 'The node returned a proof for a different account.');
  return {
    amount: value?.tree === 'account' ? value.account.amount : 0n,
    height: header.header.height,
    timestampMs: Number(header.header.timestamp_ms),
    trust: { kind: 'header', trusted: header },
  };
}
