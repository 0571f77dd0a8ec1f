import { withChanges } from '#chain/activation/activation.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import type { Params } from '#chain/governance/protocol-state.ts';
import { isVoteOrExit } from '#chain/transactions/message-codecs.ts';
import { isGovernanceMessage, isMemberMessage } from '#chain/transactions/message-kinds.ts';
import type { MemberMessage, ProposedMessage } from '#chain/transactions/messages.ts';
import type { BlockState } from '../block-state.ts';
import { isGovernanceByOwner, ownersIn } from '../governance/owners.ts';
import { canRecover } from '../ibc/clients.ts';
import { requireMember } from '../overlays/group-view.ts';
import type { PreparedTransaction } from '../prepared-transaction.ts';
import { hasSlot } from '../slots.ts';

/** A proposal to vote or leave fits into this. With less room, the state counts as full. */
const PROPOSAL_BYTES = 4_096;
/** How far free proposals can take the state above its limit, plus one block. About 20,000 of them fit. */
const OVERDRAFT_BYTES = 64 * 2 ** 20;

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
 * A group can vote and leave in a full state, like any delegator. Each member gets one such proposal for free.
 * Anyone can create groups, whose proposals can be 20 times their own size. So they pay while there is room, or they
 * would fill the state for fees alone, and their total has a limit.
 */
function isFreeProposal(message: MemberMessage, { rules, groups, height }: BlockState): boolean {
  const { maxBytes, stateBytes, freeBytes } = rules.space!;
  const isInOverdraft = freeBytes < PROPOSAL_BYTES && stateBytes < maxBytes + OVERDRAFT_BYTES;
  if (!isInOverdraft || !isVoteOrExit(message.message)) return false;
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
