import type { GroupPolicy } from '../../state/groups/group.ts';
import type { AccountMessage } from './account-messages.ts';
import type { GovernanceMessage } from './governance-messages.ts';
import type { DelegationMessage, MessageBatch, ReferendumMessage } from './holder-messages.ts';
import type { IbcTransactionMessage } from './ibc-messages.ts';
import type { MessageRevenueShare, MessageService } from './service-messages.ts';

/** The messages of group accounts. They are valid from protocol version 4. */

/** Creates a group. Its address follows from the three fields (`groupAddress`). The signer need not be a member. */
export interface MessageGroupCreate {
  type: 'utility.MessageGroupCreate';
  policy: GroupPolicy;
  salt: number;
  /** 20 bytes. */
  signer: Uint8Array;
}

/** Replaces a group's policy, and cancels its open proposals. It is valid only as a proposed message. */
export interface MessageGroupUpdate {
  type: 'utility.MessageGroupUpdate';
  policy: GroupPolicy;
  /** The group. */
  signer: Uint8Array;
}

/** What a group can sign. Claims, reports and their proofs are left to the operator, which must meet their windows. */
export type ProposedMessage =
  | AccountMessage
  | MessageService
  | MessageRevenueShare
  | GovernanceMessage
  | IbcTransactionMessage
  | DelegationMessage
  | ReferendumMessage
  | MessageBatch
  | MessageGroupUpdate;

/** Proposes a message, and approves it. */
export interface MessageGroupPropose {
  type: 'utility.MessageGroupPropose';
  /** Its signer is the group. */
  message: ProposedMessage;
  /** A member. */
  signer: Uint8Array;
}

/**
 * It repeats the proposed message. A member therefore signs the message and not only a number, and a transaction's own
 * bytes decide its fee, the rules that it needs and the state that it reads.
 */
interface MessageOnProposal<T extends string> {
  type: T;
  /** The ID of the proposal. */
  proposal: bigint;
  message: ProposedMessage;
  /** A member. */
  signer: Uint8Array;
}
export type MessageGroupApprove = MessageOnProposal<'utility.MessageGroupApprove'>;
export type MessageGroupRevoke = MessageOnProposal<'utility.MessageGroupRevoke'>;
export type MessageGroupExecute = MessageOnProposal<'utility.MessageGroupExecute'>;

/** The messages that members send. */
export type MemberMessage = MessageGroupPropose | MessageGroupApprove | MessageGroupRevoke | MessageGroupExecute;
