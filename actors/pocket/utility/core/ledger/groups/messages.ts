import { withChanges } from '#chain/activation/activation.ts';
import { compareBytes, equalBytes, toHex } from '#chain/encoding/hex.ts';
import {
  copySummary,
  type Group,
  groupAddress,
  MAX_PROPOSALS_PER_MEMBER,
  newGroup,
  type ProposalSummary,
} from '#chain/state/groups/group.ts';
import { type Proposal, proposalKey } from '#chain/state/groups/proposal.ts';
import { encodeMessage, paidRecipientOf } from '#chain/transactions/message-codecs.ts';
import { isGovernanceMessage } from '#chain/transactions/message-kinds.ts';
import type {
  MemberMessage,
  MessageGroupCreate,
  MessageGroupPropose,
  MessageGroupUpdate,
  ProposedMessage,
} from '#chain/transactions/messages.ts';
import { payeeId } from '#chain/transactions/receipts.ts';
import { CodedError } from '#runtime/errors.ts';
import type { BlockState } from '../block-state.ts';
import { checkAuthority } from '../governance/messages.ts';
import { requireMember } from '../overlays/group-view.ts';

/**
 * The handlers of group messages. Each does all its checks, and runs the proposed message, before it writes. They
 * return the IDs for the receipt, such as `approval-3`, which are the history of the group's proposals.
 */

/** Applies a message with the group as its signer. It throws only before it writes. @returns the IDs that it created */
type Run = (message: Exclude<ProposedMessage, MessageGroupUpdate>) => string[];
type OnProposal = Exclude<MemberMessage, MessageGroupPropose>;

/** @throws GROUP_EXISTS */
export function createGroup({ groups: { groups } }: BlockState, { signer, policy, salt }: MessageGroupCreate): void {
  const address = groupAddress(signer, policy, salt);
  const group = toHex(address);
  if (groups.get(group) !== undefined) {
    throw new CodedError('GROUP_EXISTS', `The group ${group} exists. For another one, choose another salt.`, { group });
  }
  groups.put(newGroup(address, policy));
}

/** @throws PROPOSAL_*, PROPOSALS_TOO_MANY, APPROVAL_*, and the errors of the proposed message */
export function applyMemberMessage(state: BlockState, message: MemberMessage, run: Run): string[] {
  const group = requireMember(state.groups, message);
  const { proposal, ids } = nextProposal(state, group, message);
  const isRevoked = message.type === 'utility.MessageGroupRevoke';
  const isDue = proposal.executableHeight !== 0n && proposal.executableHeight <= state.height;
  if (message.type === 'utility.MessageGroupExecute' && !isDue) throw notExecutable(group, proposal);
  // With a delay, only MessageGroupExecute executes: a late approval must not choose the moment.
  const executes =
    message.type === 'utility.MessageGroupExecute' || (isDue && !isRevoked && group.policy.delayBlocks === 0n);
  if (executes) return [...ids, ...execute(state, group, proposal, message.message, run)];
  // Otherwise another member's approval could hold one of the proposer's slots until the proposal expires.
  const isWithdrawn = isRevoked && equalBytes(message.signer, proposal.proposer);
  if (isWithdrawn) return [...ids, ...close(state, group, proposal), `cancellation-${proposal.id}`];
  return [...ids, ...store(state, group, proposal)];
}

/** The proposal as the message leaves it. */
function nextProposal(state: BlockState, group: Group, message: MemberMessage): { proposal: Proposal; ids: string[] } {
  const { signer } = message;
  const isNew = message.type === 'utility.MessageGroupPropose';
  const before = isNew ? newProposal(state, group, message) : findProposal(state, group, message);
  if (message.type === 'utility.MessageGroupExecute') return { proposal: before, ids: [] };
  const others = before.approvals.filter((member) => !equalBytes(member, signer));
  const hasApproved = others.length < before.approvals.length;
  const { id } = before;
  if (message.type === 'utility.MessageGroupRevoke') {
    if (!hasApproved) throw refuse('APPROVAL_MISSING', id, `has no approval of ${toHex(signer)}`);
    return { proposal: withApprovals(before, others, group, state.height), ids: [`revocation-${id}`] };
  }
  if (hasApproved) throw refuse('APPROVAL_EXISTS', id, `already has the approval of ${toHex(signer)}`);
  return {
    proposal: withApprovals(before, [...others, signer].sort(compareBytes), group, state.height),
    ids: [isNew ? `proposal-${id}` : `approval-${id}`],
  };
}

/** The delay starts when the approvals reach the threshold, and starts again if they fall below it. */
function withApprovals(proposal: Proposal, approvals: Uint8Array[], { policy }: Group, height: bigint): Proposal {
  const since = proposal.executableHeight === 0n ? height + policy.delayBlocks : proposal.executableHeight;
  return { ...proposal, approvals, executableHeight: approvals.length >= policy.threshold ? since : 0n };
}

function newProposal(state: BlockState, group: Group, { signer, message }: MessageGroupPropose): Proposal {
  const { height, rules, changedParams } = state;
  const own = group.proposals.filter(
    ({ proposer, lastHeight }) => lastHeight >= height && equalBytes(proposer, signer),
  );
  if (own.length >= MAX_PROPOSALS_PER_MEMBER) {
    const text = `A member can have ${MAX_PROPOSALS_PER_MEMBER} open proposals. Execute one, or revoke one to cancel it.`;
    throw new CodedError('PROPOSALS_TOO_MANY', text);
  }
  // Governance is exempt from the limit of the state, so only an owner may store such a proposal.
  if (isGovernanceMessage(message)) checkAuthority(message, withChanges(rules.params, changedParams));
  return {
    group: group.address,
    id: group.lastProposal + 1n,
    proposer: signer,
    lastHeight: height + group.policy.votingBlocks + group.policy.delayBlocks,
    messageType: message.type,
    message: encodeMessage(message),
    approvals: [],
    executableHeight: 0n,
  };
}

function findProposal({ groups, height }: BlockState, group: Group, { proposal: id, message }: OnProposal): Proposal {
  const proposal = groups.proposals.get(toHex(proposalKey({ group: group.address, id })));
  if (proposal === undefined || proposal.lastHeight < height) {
    const reason = id > group.lastProposal ? 'does not exist' : 'was executed or cancelled, or has expired';
    throw refuse('PROPOSAL_UNKNOWN', id, reason);
  }
  if (proposal.messageType === message.type && equalBytes(proposal.message, encodeMessage(message))) return proposal;
  throw refuse('PROPOSAL_MISMATCH', id, 'has another message than the one that was signed');
}

function execute(state: BlockState, group: Group, proposal: Proposal, message: ProposedMessage, run: Run): string[] {
  const execution = `execution-${proposal.id}`;
  if (message.type === 'utility.MessageGroupUpdate') {
    const others = group.proposals.filter(({ id }) => id !== proposal.id);
    const cancelled = others
      .filter(({ lastHeight }) => lastHeight >= state.height)
      .map(({ id }) => `cancellation-${id}`);
    return [execution, ...cancelled, ...keepProposals(state, { ...group, policy: message.policy }, proposal, [])];
  }
  const created = run(message);
  const payee = paidRecipientOf(message);
  const payees = payee === null ? [] : [payeeId(payee)];
  return [execution, ...payees, ...created, ...close(state, group, proposal)];
}

function store(state: BlockState, group: Group, proposal: Proposal): string[] {
  state.groups.proposals.put(proposal);
  const isNew = proposal.id > group.lastProposal;
  return keepProposals(state, group, proposal, isNew ? [...group.proposals, copySummary(proposal)] : group.proposals);
}

function close(state: BlockState, group: Group, proposal: Proposal): string[] {
  return keepProposals(
    state,
    group,
    proposal,
    group.proposals.filter(({ id }) => id !== proposal.id),
  );
}

/**
 * Leaves a group those of the `wanted` proposals that have not expired, and removes the rest from the state. Expiry
 * therefore costs a block no work of its own: one message removes at most the proposals of one group.
 * @param current the proposal that the message is about
 */
function keepProposals(
  { groups: { groups, proposals }, height }: BlockState,
  group: Group,
  current: Proposal,
  wanted: readonly ProposalSummary[],
): string[] {
  const kept = wanted.filter(({ lastHeight }) => lastHeight >= height);
  const removed = group.proposals.filter((one) => !kept.includes(one));
  for (const { id } of removed) proposals.removeKey(toHex(proposalKey({ group: group.address, id })));
  const isNew = current.id > group.lastProposal;
  if (isNew || removed.length > 0) {
    groups.put({ ...group, proposals: kept, lastProposal: isNew ? current.id : group.lastProposal });
  }
  return removed.filter(({ lastHeight }) => lastHeight < height).map(({ id }) => `expiry-${id}`);
}

function notExecutable({ policy }: Group, { id, approvals, executableHeight }: Proposal): CodedError {
  const reason =
    executableHeight === 0n
      ? `has ${approvals.length} of the ${policy.threshold} approvals that it needs`
      : `cannot be executed before height ${executableHeight}`;
  return refuse('PROPOSAL_NOT_EXECUTABLE', id, reason);
}

function refuse(code: string, id: bigint, reason: string): CodedError {
  return new CodedError(code, `Proposal ${id} ${reason}.`, { proposal: id });
}
