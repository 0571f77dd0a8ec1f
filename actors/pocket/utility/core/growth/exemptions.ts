import { equalBytes } from '../../../chain/encoding/hex.ts';
import { withChanges } from '../../../chain/governance/activation.ts';
import type { Params } from '../../../chain/governance/protocol-state.ts';
import type { MemberMessage, ProposedMessage } from '../../../chain/transactions/group-messages.ts';
import { isVoteOrExit } from '../../../chain/transactions/message-codecs.ts';
import { isGovernanceMessage, isMemberMessage } from '../../../chain/transactions/message-kinds.ts';
import type { BlockState } from '../block-state.ts';
import { isGovernanceByOwner, ownersIn } from '../governance/owners.ts';
import { requireMember } from '../groups/group-view.ts';
import { canRecover } from '../ibc/clients.ts';
import type { PreparedTransaction } from '../prepared-transaction.ts';
import { hasSlot } from '../slots.ts';

/**
 * True for a transaction that is never refused or charged for growth. Claims, reports and proofs expire, evidence burns
 * a stake, and governance and client recovery succeed only for their owners. ibc/messages.ts has the exemptions within
 * an IBC transaction. The handlers of votes, withdrawals and referenda exempt their own writes.
 */
export function isExemptFromGrowth(prepared: PreparedTransaction, state: BlockState): boolean {
  const { rules, changedParams } = state;
  const { message } = prepared.transaction;
  if (!isMemberMessage(message)) return hasSlot(prepared) || isGovernanceMessage(message);
  if (isRecovery(message.message, rules.params) || isFreeProposal(message, state)) return true;
  return isGovernanceByOwner(message, ownersIn(withChanges(rules.params, changedParams)));
}

/**
 * A group can vote and leave in a full state, like any delegator. These proposals are small, and only a member without
 * another open proposal gets one for free, which bounds what they add.
 */
function isFreeProposal(message: MemberMessage, { groups, height }: BlockState): boolean {
  if (!isVoteOrExit(message.message)) return false;
  if (message.type !== 'utility.MessageGroupPropose') return true;
  const { proposals } = requireMember(groups, message);
  return !proposals.some(({ proposer, lastHeight }) => lastHeight >= height && equalBytes(proposer, message.signer));
}

/** True if the recovery address proposes nothing but the recovery of clients. */
function isRecovery(proposed: ProposedMessage, params: Params): boolean {
  return (
    proposed.type === 'utility.MessageIbc' &&
    proposed.messages.every(({ $typeName }) => $typeName === 'ibc.core.client.v1.MsgRecoverClient') &&
    canRecover(params, proposed.signer)
  );
}
