import { withChanges } from '../../../chain/governance/activation.ts';
import { isGovernanceMessage } from '../../../chain/transactions/governance-messages.ts';
import { isMemberMessage } from '../../../chain/transactions/group-messages.ts';
import type { BlockState } from '../block-state.ts';
import { isGovernanceByOwner, ownersIn } from '../governance/owners.ts';
import type { PreparedTransaction } from '../prepared-transaction.ts';
import { hasSlot } from '../slots.ts';

/**
 * True for a transaction that is never refused or charged for growth. Claims, reports and proofs expire, evidence burns a
 * stake, and governance succeeds only for an owner. ibc/messages.ts has the exemptions within an IBC transaction.
 * Only exempt transactions can change parameters, so the journal need not record those.
 */
export function isExemptFromGrowth(prepared: PreparedTransaction, { rules, changedParams }: BlockState): boolean {
  const { message } = prepared.transaction;
  if (!isMemberMessage(message)) return hasSlot(prepared) || isGovernanceMessage(message);
  return isGovernanceByOwner(message, ownersIn(withChanges(rules.params, changedParams)));
}
