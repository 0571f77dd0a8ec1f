import type { Trust } from '#chain/proofs/state-proof.ts';
import type { QueryOptions } from '../queries/options.ts';
import type { Position, ReferendumTerms } from '../queries/types.ts';

export interface VerifyOptions extends QueryOptions {
  /** Rejects a proof of an earlier state, with which a node could hide a later transfer. */
  readonly minHeight?: bigint | number | undefined;
}

export interface Verified {
  /** The height of the state that was proven. */
  readonly height: bigint;
  /** The time of that block, in ms since the epoch. */
  readonly timestampMs: number;
  /** The verified header. Pass it to the next call, which then verifies only later changes of the validator set. */
  readonly trust: Trust;
}

export interface VerifiedBalance extends Verified {
  readonly amount: bigint;
}

export interface VerifiedDelegations extends Verified {
  /** All of the account's, by validator. */
  readonly delegations: readonly Position[];
}

export interface VerifiedReferendum extends Verified {
  /** Null if it is not open: the state forgets a referendum that has ended. */
  readonly referendum: (ReferendumTerms & { readonly status: 'voting' | 'passed' }) | null;
}
