import type { IbcMessage } from '../../ibc/messages.ts';

export const MAX_IBC_MESSAGES = 64;
/** Long enough for a relayer's restart, and short enough to wait for a refund. */
export const DEFAULT_TRANSFER_TIMEOUT_MS = 600_000;

/** Carries ibc-go's client, connection and channel messages. They all succeed, or none does. */
export interface MessageIbc {
  type: 'utility.MessageIbc';
  /** 1 to MAX_IBC_MESSAGES, applied in order. Their own `signer` fields are empty. */
  messages: IbcMessage[];
  /** 20 bytes. */
  signer: Uint8Array;
}

/** Sends tokens to another chain (ICS-20). */
export interface MessageTransfer {
  type: 'utility.MessageTransfer';
  /** 20 bytes. */
  from: Uint8Array;
  /** The ID of the channel on this chain. */
  channel: string;
  /** `upokt`, or the name of a voucher. */
  denom: string;
  /** At least 1. */
  amount: bigint;
  /** An address on the other chain. */
  receiver: string;
  /** The tokens are refunded unless the other chain receives them before this time, in nanoseconds since 1970. */
  timeoutNs: bigint;
  memo: string;
}

/** Moves a voucher between accounts. It is not a MessageSend, which clients always read as a transfer of uPOKT. */
export interface MessageVoucherSend {
  type: 'utility.MessageVoucherSend';
  /** 20 bytes. */
  from: Uint8Array;
  /** 20 bytes. */
  to: Uint8Array;
  /** The name of the voucher. */
  denom: string;
  /** At least 1. */
  amount: bigint;
}

/** The messages that need the feature `ibc`. */
export type IbcTransactionMessage = MessageIbc | MessageTransfer | MessageVoucherSend;
