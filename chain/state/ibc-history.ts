/** What the ledger reports about IBC transfers and vouchers. It is not part of the state, and no hash covers it. */

/** Seen from this chain. */
export const TRANSFER_DIRECTIONS = ['out', 'in'] as const;
export type TransferDirection = (typeof TRANSFER_DIRECTIONS)[number];

/** SQL shows these names, so a released one never changes. */
export type PacketState = 'pending' | 'delivered' | 'refused' | 'timed_out';

/** A packet that was sent, received, acknowledged or timed out. Each event repeats the packet, so it outlives pruning. */
export interface PacketEvent {
  /** Of its transaction in the block. */
  readonly index: number;
  readonly direction: TransferDirection;
  /** On this chain. */
  readonly channelId: string;
  readonly sequence: bigint;
  /** After the event. */
  readonly state: PacketState;
  /** Why it was refused, or empty. */
  readonly reason: string;
  readonly timeoutNs: bigint;
  /** Null if the packet's data is invalid. */
  readonly tokens: PacketTokens | null;
}

export interface PacketTokens {
  /** The hex address of the sender or receiver on this chain. Null if the receiver is not an address. */
  readonly account: string | null;
  readonly sender: string;
  readonly receiver: string;
  readonly memo: string;
  /** The token's name and path on this chain. */
  readonly denom: string;
  readonly path: string;
  readonly amount: bigint;
}

/** What the packet of an IBC transfer says. */
export interface PacketNote {
  /** The sender or the receiver on the other chain. */
  readonly account: string;
  readonly memo: string;
}

/** Why a voucher's balance changes. The names mean what they do for uPOKT. */
export const VOUCHER_REASONS = ['transfer', 'ibc_send', 'ibc_receive', 'ibc_refund'] as const;

export interface TokenCause {
  readonly reason: (typeof VOUCHER_REASONS)[number];
  /** The hex address of the other side of a transfer. */
  readonly counterparty?: string;
  /** The channel. */
  readonly detail?: string;
  readonly packet?: PacketNote;
}

/** One entry in the history of an account's vouchers. */
export interface VoucherChange extends TokenCause {
  /** Of its transaction in the block. */
  readonly index: number;
  /** In hex. */
  readonly address: string;
  readonly denom: string;
  /** Negative for a debit. */
  readonly amount: bigint;
}

/** Both lists are in the order of execution, on which the API's cursors depend. */
export interface IbcHistory {
  readonly packetEvents: readonly PacketEvent[];
  readonly voucherChanges: readonly VoucherChange[];
}

/** Keeps a page of history small. The transaction has the whole packet. */
export const MAX_NOTE_CHARACTERS = 512;

/** The part of another party's text that a history keeps. */
export function cutNote(text: string): string {
  return text.slice(0, MAX_NOTE_CHARACTERS).toWellFormed();
}
