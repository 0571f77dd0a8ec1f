import type { Message } from '#chain/transactions/messages.ts';
import { findRecipientHazards } from './addresses.ts';
import { allowanceFor } from './allowance.ts';
import { messagesDecidedBy } from './decided-messages.ts';
import { findFailures } from './failures.ts';
import { findGovernanceHazards } from './governance.ts';
import { findHaltHazards } from './powers.ts';
import { findReferendumConflicts } from './referenda.ts';
import { findStakeHazards } from './stakes.ts';
import type { Hazard, ReviewState } from './types.ts';
import { findEmptyVotes } from './votes.ts';

const RULES = [
  findFailures,
  findRecipientHazards,
  findStakeHazards,
  findEmptyVotes,
  findHaltHazards,
  findGovernanceHazards,
  findReferendumConflicts,
];

/**
 * The harms that one signer's messages would do, also from inside a batch, a proposal or a referendum. It is the review
 * that every command and the explorer's wallet make before they sign. It is pure: `reviewMessage` reads its state.
 */
export function findHazards(messages: readonly Message[], state: ReviewState = {}): Hazard[] {
  const decided = messages.flatMap(messagesDecidedBy);
  const hazards = RULES.flatMap((rule) => rule(decided, state));
  return [...new Map(hazards.map((one) => [`${one.problem} ${allowanceFor(one)}`, one])).values()];
}
