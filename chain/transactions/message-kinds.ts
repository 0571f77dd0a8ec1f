import { kindOf, signerOf } from './message-codecs.ts';
import type {
  EvidenceMessage,
  GovernanceMessage,
  IbcTransactionMessage,
  MemberMessage,
  Message,
  ProposedMessage,
  ReferendumMessage,
  StakingMessage,
  Submission,
} from './messages.ts';

/**
 * Code recognises a message by its kind or its type. A test for a field would also catch every later message that
 * happens to have a field of that name.
 */

export function isStakingMessage(message: Message): message is StakingMessage {
  return kindOf(message) === 'staking';
}

/** A claim, a report, or the proof of one. */
export function isSubmission(message: Message): message is Submission {
  return kindOf(message) === 'submission';
}

export function isGovernanceMessage(message: Message): message is GovernanceMessage {
  return kindOf(message) === 'governance';
}

export function needsIbc(message: Message): message is IbcTransactionMessage {
  return kindOf(message) === 'ibc';
}

export function isEvidence(message: Message): message is EvidenceMessage {
  return kindOf(message) === 'evidence';
}

export function isMemberMessage(message: Message): message is MemberMessage {
  return kindOf(message) === 'member';
}

/** The group that a member acts for. */
export function groupOf({ message }: Pick<MemberMessage, 'message'>): Uint8Array {
  return signerOf(message)!;
}

/** The proposed message, if this one may execute it. Without a delay, the last approval executes a proposal. */
export function executableBy(message: Message): ProposedMessage | null {
  return isMemberMessage(message) && message.type !== 'utility.MessageGroupRevoke' ? message.message : null;
}

/** The message whose handler may run in a transaction: the proposed one, or else the transaction's own. */
export function effectiveMessage(message: Message): Message {
  return executableBy(message) ?? message;
}

/**
 * The governance message that this one is, or that it proposes, approves, revokes or executes. Its `signer` is the
 * address that must be the owner.
 */
export function governanceOf(message: Message): GovernanceMessage | null {
  const inner = isMemberMessage(message) ? message.message : message;
  return isGovernanceMessage(inner) ? inner : null;
}

/** How many of a block's transactions this one counts as: a batch, also a proposed one, counts each of its messages. */
export function messageCount(message: Message): number {
  const effective = effectiveMessage(message);
  return effective.type === 'utility.MessageBatch' ? effective.messages.length : 1;
}

/** The submission, vote or execution that this message is, or that it proposes, approves or executes for a group. */
export function referendumMessageOf(message: Message): ReferendumMessage | null {
  const effective = effectiveMessage(message);
  return kindOf(effective) === 'referendum' ? (effective as ReferendumMessage) : null;
}
