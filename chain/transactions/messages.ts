import { NATIVE_DENOM } from '../ibc/packet.ts';
import type { MessageBatch } from './rows/batch.ts';
import type { DelegationMessage } from './rows/delegation.ts';
import type { EvidenceMessage } from './rows/evidence.ts';
import type { GovernanceMessage } from './rows/governance.ts';
import type { MemberMessage, MessageGroupCreate, MessageGroupUpdate } from './rows/groups.ts';
import type { IbcTransactionMessage, MessageIbc, MessageTransfer } from './rows/ibc.ts';
import type { ReferendumMessage } from './rows/referenda.ts';
import type { MessageClaim, MessageDelegate, MessageProof, MessageUndelegate } from './rows/relays.ts';
import type { MessageSend } from './rows/send.ts';
import type { MessageReport, MessageReportProof, MessageRevenueShare, MessageService } from './rows/services.ts';
import type { MessageEditStake, MessageStake, StakingMessage } from './rows/staking.ts';

export type * from './rows/batch.ts';
export type * from './rows/delegation.ts';
export type * from './rows/evidence.ts';
export type * from './rows/governance.ts';
export type * from './rows/groups.ts';
export type * from './rows/ibc.ts';
export type * from './rows/referenda.ts';
export type * from './rows/relays.ts';
export type * from './rows/send.ts';
export type * from './rows/services.ts';
export type * from './rows/staking.ts';
export type { MessageKind, PowerChange } from './rows/traits.ts';

/** The accused validator, and the height of its offence. */
export interface Offence {
  /** 20 bytes. */
  readonly address: Uint8Array;
  readonly height: bigint;
}

export type Submission = MessageClaim | MessageProof | MessageReport | MessageReportProof;

/** Every message type has one kind. Its row states the same one, or does not compile. */
export interface MessagesByKind {
  send: MessageSend;
  staking: StakingMessage;
  relayTerms: MessageDelegate | MessageUndelegate | MessageService | MessageRevenueShare;
  submission: Submission;
  governance: GovernanceMessage;
  delegation: DelegationMessage;
  referendum: ReferendumMessage;
  batch: MessageBatch;
  ibc: IbcTransactionMessage;
  groupPolicy: MessageGroupCreate | MessageGroupUpdate;
  member: MemberMessage;
  evidence: EvidenceMessage;
}

/** The payload of a transaction. `type` is the full protobuf name. */
export type Message = MessagesByKind[keyof MessagesByKind];

export function offenceOf(evidence: EvidenceMessage): Offence {
  if (evidence.type === 'utility.MessageFalseCheckpoint') return evidence.vote;
  return { address: evidence.address, height: evidence.first.height };
}

export function isStakeOrEdit(message: Message): message is MessageStake | MessageEditStake {
  return message.type === 'utility.MessageStake' || message.type === 'utility.MessageEditStake';
}

/** A claim, or the proof of one. */
export function isClaimOrProof(message: Message): message is MessageClaim | MessageProof {
  return message.type === 'utility.MessageClaim' || message.type === 'utility.MessageProof';
}

/** A fisherman's report, or the proof of one. */
export function isReportOrProof(message: Message): message is MessageReport | MessageReportProof {
  return message.type === 'utility.MessageReport' || message.type === 'utility.MessageReportProof';
}

/** True for the message types that pay for their size, and share `ibc_bytes_per_block`. */
export function isMeteredBySize(message: Message): message is MessageIbc | MessageTransfer {
  return message.type === 'utility.MessageIbc' || message.type === 'utility.MessageTransfer';
}

/** The voucher that a message moves. Null if its amount, if any, is in uPOKT. */
export function voucherOf(message: Message): { denom: string; amount: bigint } | null {
  if (message.type !== 'utility.MessageVoucherSend' && message.type !== 'utility.MessageTransfer') return null;
  const { denom, amount } = message;
  return denom === NATIVE_DENOM ? null : { denom, amount };
}
