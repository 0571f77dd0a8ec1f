import { toHex } from '../../encoding/hex.ts';
import type { Group, GroupPolicy } from './group.ts';
import type { Proposal } from './proposal.ts';

/** Groups and proposals as the API, state proofs and SQL views show them. `group-schema.ts` describes each field. */

export interface PolicyJson {
  members: string[];
  threshold: number;
  delay_blocks: number;
  voting_blocks: number;
}

export interface GroupJson extends PolicyJson {
  address: string;
  last_proposal: number;
  stored_proposals: number[];
}

export interface ProposalJson {
  group: string;
  id: number;
  proposer: string;
  message_type: string;
  message_bytes: string;
  approvals: string[];
  executable_height: number | null;
  last_height: number;
}

export function policyJson({ members, threshold, delayBlocks, votingBlocks }: GroupPolicy): PolicyJson {
  return {
    members: members.map(toHex),
    threshold,
    delay_blocks: Number(delayBlocks),
    voting_blocks: Number(votingBlocks),
  };
}

export function groupJson({ address, policy, lastProposal, proposals }: Group): GroupJson {
  return {
    address: toHex(address),
    ...policyJson(policy),
    last_proposal: Number(lastProposal),
    stored_proposals: proposals.map(({ id }) => Number(id)),
  };
}

export function proposalJson(proposal: Proposal): ProposalJson {
  return {
    group: toHex(proposal.group),
    id: Number(proposal.id),
    proposer: toHex(proposal.proposer),
    message_type: proposal.messageType,
    message_bytes: toHex(proposal.message),
    approvals: proposal.approvals.map(toHex),
    executable_height: proposal.executableHeight === 0n ? null : Number(proposal.executableHeight),
    last_height: Number(proposal.lastHeight),
  };
}
