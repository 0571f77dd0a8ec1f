import type { Rules } from '#actors/pocket/consensus/core/rules.ts';
import { NETWORK_ID } from '#actors/pocket/consensus/testing/settings.ts';
import { checkRequest } from '#actors/pocket/signer/core/request.ts';
import { type Decision, type SafetyState, UNSIGNED_STATE } from '#actors/pocket/signer/core/rules.ts';
import type { SignRequest } from '#actors/pocket/signer/protocol.ts';
import { checkedDecide } from '#actors/pocket/signer/testing/checked-decide.ts';
import type { ValidatorSet } from '#chain/consensus/validators.ts';
import { sha256 } from '#wasm/hash/hash.ts';

/** The part of the chain that a signer reads. */
export interface Chain {
  votersOf(height: bigint): ValidatorSet;
}

/** How a simulated node decides what to sign, and when it releases the signature. */
export interface SignerModel {
  /** @param bytes the bytes to sign @throws SIGN_*, QC_* */
  decide(state: SafetyState, request: SignRequest, bytes: Uint8Array, chain: Chain): Decision;
  /** True if the record is synced before the signature is released. */
  readonly persistsFirst: boolean;
}

/** The real signer rules, with the certificate check that the signer actor adds. */
export function safeSigner(rules: Rules): SignerModel {
  return {
    persistsFirst: true,
    decide(state, request, bytes, chain) {
      const checked = checkRequest(request);
      verifyJustify(rules, request, chain);
      return checkedDecide(state, checked, sha256(bytes));
    },
  };
}

/** A QC can release a lock, so the signer verifies it. @throws QC_* */
export function verifyJustify(rules: Rules, { justify }: SignRequest, chain: Chain) {
  if (!justify) return;
  const qc = rules.decodeQc(justify);
  rules.verifyQc(qc, chain.votersOf(qc.height), NETWORK_ID);
}

/** A Byzantine signer, which signs every request and records nothing. */
export const signsAnything: SignerModel = {
  persistsFirst: true,
  decide: () => ({ kind: 'sign', next: () => UNSIGNED_STATE }),
};
