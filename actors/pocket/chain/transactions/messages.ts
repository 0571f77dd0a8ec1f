import { NATIVE_DENOM } from '../ibc/packet.ts';
import type { CheckpointVote } from '../ibc/vote-types.ts';
import type { ClaimId } from '../state/relays/claim.ts';
import type { Evidence } from './evidence.ts';
import type {
  MessageDelegate,
  MessageEditStake,
  MessageSend,
  MessageStake,
  MessageUndelegate,
  StakingMessage,
} from './messages/account-messages.ts';
import type { GovernanceMessage } from './messages/governance-messages.ts';
import type { MemberMessage, MessageGroupCreate, MessageGroupUpdate } from './messages/group-messages.ts';
import type { DelegationMessage, MessageBatch, ReferendumMessage } from './messages/holder-messages.ts';
import type { IbcTransactionMessage, MessageIbc, MessageTransfer } from './messages/ibc-messages.ts';
import type {
  MessageReport,
  MessageReportProof,
  MessageRevenueShare,
  MessageService,
} from './messages/service-messages.ts';

export type * from './messages/account-messages.ts';

/** Claims the relays that a servicer has served in a session. */
export interface MessageClaim extends ClaimId {
  type: 'utility.MessageClaim';
  /** As in Claim. */
  root: Uint8Array;
  /** Operator or output of the servicer. */
  signer: Uint8Array;
}

/** Proves the selected relay of a claim. */
export interface MessageProof extends ClaimId {
  type: 'utility.MessageProof';
  /** Shows the servicer's secret for the session. Absent if every relay counts. */
  vrfProof?: Uint8Array;
  /** Canonical CountedRelay. */
  record: Uint8Array;
  /** From the relay to the root of the claim. */
  path: TriePath;
  /** Operator or output of the servicer. */
  signer: Uint8Array;
}

/** A compact Merkle path. Set bits in the mask stand for empty subtrees, whose side nodes are left out. */
interface TriePath {
  sideNodes: Uint8Array[];
  bitMask: Uint8Array;
  numSideNodes: number;
}

/** Proves that a validator signed two conflicting messages. It has no signature and no fee. */
export interface MessageDoubleSign extends Evidence {
  type: 'utility.MessageDoubleSign';
}

/** Proves that a validator signed a false IBC checkpoint. It has no signature and no fee. */
export interface MessageFalseCheckpoint {
  type: 'utility.MessageFalseCheckpoint';
  vote: CheckpointVote;
}

export type EvidenceMessage = MessageDoubleSign | MessageFalseCheckpoint;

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
  /** Sets who may relay, at what price, or who is paid for it. */
  relayTerms: MessageDelegate | MessageUndelegate | MessageService | MessageRevenueShare;
  /** Bound to a window of a session. It has no memo, and pays for neither its size nor the state's growth. */
  submission: Submission;
  /** Succeeds only for an owner. */
  governance: GovernanceMessage;
  /** Of stake, to a validator. */
  delegation: DelegationMessage;
  referendum: ReferendumMessage;
  batch: MessageBatch;
  ibc: IbcTransactionMessage;
  groupPolicy: MessageGroupCreate | MessageGroupUpdate;
  /** Carries a message whose signer is a group. */
  member: MemberMessage;
  /** Has no signer and no fee. */
  evidence: EvidenceMessage;
}

export type MessageKind = keyof MessagesByKind;

/** The payload of a transaction. `type` is the full protobuf name. */
export type Message = MessagesByKind[MessageKind];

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

export const SEND_FEE_PARAM = 'message_send_fee';
