import { withChanges } from '../../../chain/governance/activation.ts';
import type { Params } from '../../../chain/governance/protocol-state.ts';
import type { ProposedMessage } from '../../../chain/transactions/group-messages.ts';
import { isGovernanceMessage, isMemberMessage } from '../../../chain/transactions/message-kinds.ts';
import type { BlockState } from '../block-state.ts';
import { isGovernanceByOwner, ownersIn } from '../governance/owners.ts';
import { canRecover } from '../ibc/clients.ts';
import type { PreparedTransaction } from '../prepared-transaction.ts';
import { hasSlot } from '../slots.ts';

/**
 * True for a transaction that is never refused or charged for growth. Claims, reports and proofs expire, evidence burns
 * a stake, and governance and client recovery succeed only for their owners. ibc/messages.ts has the exemptions within
 * an IBC transaction. Only exempt transactions can change parameters, so the journal need not record those.
 */
export function isExemptFromGrowth(prepared: PreparedTransaction, { rules, changedParams }: BlockState): boolean {
  const { message } = prepared.transaction;
  if (!isMemberMessage(message)) return hasSlot(prepared) || isGovernanceMessage(message);
  if (isRecovery(message.message, rules.params)) return true;
  return isGovernanceByOwner(message, ownersIn(withChanges(rules.params, changedParams)));
}

/** True if the recovery address proposes nothing but the recovery of clients. */
function isRecovery(proposed: ProposedMessage, params: Params): boolean {
  return (
    proposed.type === 'utility.MessageIbc' &&
    proposed.messages.every(({ $typeName }) => $typeName === 'ibc.core.client.v1.MsgRecoverClient') &&
    canRecover(params, proposed.signer)
  );
}
