import type { Connection, RequestOptions } from '#api/client/connection.ts';
import { refusePool } from '#api/refuse-pool.ts';
import { proveAccount } from '#api/routes/proofs.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import type { Proven, StateProof, Trust } from '#chain/proofs/state-proof.ts';
import { fetchProven, type Subject, toVerified, verifyProofOf } from './proof.ts';
import type { VerifiedBalance, VerifyOptions } from './types.ts';

/**
 * Verifies that a proof is valid and about this account.
 * @param address 40 lower-case hex digits
 * @throws PROOF_*, LIGHT_*, QC_*
 */
export async function verifyBalance(
  node: Connection,
  proof: StateProof,
  address: string,
  trust: Trust,
  options?: RequestOptions,
): Promise<VerifiedBalance> {
  return toBalance(await verifyProofOf(node, proof, accountOf(address), trust, options));
}

/** @param address 40 lower-case hex digits. @throws PROOF_*, LIGHT_*, QC_* */
export async function fetchVerifiedBalance(
  node: Connection,
  address: string,
  trust: Trust,
  options: VerifyOptions,
): Promise<VerifiedBalance> {
  return toBalance(await fetchProven(node, accountOf(address), trust, options));
}

/** The node is not trusted to refuse a pool, whose absence from the accounts it could prove. */
function accountOf(address: string): Subject {
  refusePool(address);
  return { route: proveAccount, request: { address }, tree: 'account', key: fromHex(address) };
}

function toBalance(proven: Proven): VerifiedBalance {
  return { amount: proven.value?.tree === 'account' ? proven.value.account.amount : 0n, ...toVerified(proven) };
}
