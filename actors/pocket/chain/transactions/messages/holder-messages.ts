import type { VoteOption } from '../../state/delegation/vote-option.ts';
import type { AccountMessage } from './account-messages.ts';
import type { GovernanceMessage } from './governance-messages.ts';
import type { MessageRevenueShare } from './service-messages.ts';

/** Delegation, referenda and batches. They are valid from protocol version 5. Addresses have 20 bytes. */

/** Publishes a validator's name and commission, which opens it to delegations. */
export interface MessageValidatorProfile {
  type: 'utility.MessageValidatorProfile';
  validator: Uint8Array;
  name: string;
  website: string;
  /** Basis points. The value of a pending rise keeps that rise, and any other replaces it. */
  commission: number;
  /** The validator's output address. */
  signer: Uint8Array;
}

/** Stakes the signer's uPOKT with a validator. */
export interface MessageStakeDelegate {
  type: 'utility.MessageStakeDelegate';
  validator: Uint8Array;
  amount: bigint;
  signer: Uint8Array;
}

/** Begins to unbond delegated uPOKT. */
export interface MessageStakeUndelegate {
  type: 'utility.MessageStakeUndelegate';
  validator: Uint8Array;
  amount: bigint | 'all';
  signer: Uint8Array;
}

/** Moves delegated uPOKT to another validator. The part that a slash could take unbonds instead. */
export interface MessageStakeRedelegate {
  type: 'utility.MessageStakeRedelegate';
  validator: Uint8Array;
  amount: bigint | 'all';
  destination: Uint8Array;
  signer: Uint8Array;
}

/** Pays a delegator what has finished unbonding. */
export interface MessageStakeWithdraw {
  type: 'utility.MessageStakeWithdraw';
  delegator: Uint8Array;
  validator: Uint8Array;
  /** Anyone. */
  signer: Uint8Array;
}

export type DelegationMessage =
  | MessageValidatorProfile
  | MessageStakeDelegate
  | MessageStakeUndelegate
  | MessageStakeRedelegate
  | MessageStakeWithdraw;

/** Opens a vote by stake. */
export interface MessageReferendumSubmit {
  type: 'utility.MessageReferendumSubmit';
  title: string;
  /** Their signer is the referendum address. Empty for a poll. */
  messages: GovernanceMessage[];
  /** The most uPOKT that the signer deposits. The mempool requires a balance that covers it. */
  maxDeposit: bigint;
  signer: Uint8Array;
}

/** Casts or replaces a vote. */
export interface MessageReferendumVote {
  type: 'utility.MessageReferendumVote';
  id: bigint;
  option: VoteOption;
  /** The validator whose output address signs. Without it, the signer votes with its delegations. */
  validator?: Uint8Array;
  signer: Uint8Array;
}

/** Runs a referendum that has passed. */
export interface MessageReferendumExecute {
  type: 'utility.MessageReferendumExecute';
  id: bigint;
  /** As they were submitted, so that the transaction's own bytes decide what it reads. */
  messages: GovernanceMessage[];
  /** Anyone. */
  signer: Uint8Array;
}

export type ReferendumMessage = MessageReferendumSubmit | MessageReferendumVote | MessageReferendumExecute;

export type BatchedMessage = AccountMessage | MessageRevenueShare | DelegationMessage | MessageReferendumVote;

/** Runs 2 to 64 messages of its signer in order: all of them, or none. */
export interface MessageBatch {
  type: 'utility.MessageBatch';
  messages: BatchedMessage[];
  signer: Uint8Array;
}
