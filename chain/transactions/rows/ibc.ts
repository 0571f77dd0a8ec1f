import { formatAmount } from '../../encoding/amounts.ts';
import { isUint64 } from '../../encoding/canonical.ts';
import { toHex } from '../../encoding/hex.ts';
import { MAX_IBC_TRANSACTION_BYTES } from '../../encoding/sizes.ts';
import type { Packet } from '../../gen/ibc/channel_pb.ts';
import {
  MessageIbcSchema,
  MessageRateLimitSchema,
  MessageTransferSchema,
  MessageVoucherSendSchema,
} from '../../gen/ibc/transfer_pb.ts';
import { checkIbcMessageForm, checkId, ensureForm } from '../../ibc/message-form.ts';
import { type IbcMessage, packIbcMessage, unpackIbcMessage } from '../../ibc/messages.ts';
import { NATIVE_DENOM, parseTransferData, VOUCHER_DENOM } from '../../ibc/packet.ts';
import { isWindow } from '../../ibc/rate-limit.ts';
import {
  bySigner,
  checkAddress,
  checkAmount,
  keepsPowers,
  RECORD_GROWTH,
  readAmount,
  readsNothing,
  rowsOf,
} from './row.ts';
import { SEND_FEE_PARAM } from './send.ts';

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

/** Sets or removes the rate limit of a token on an IBC channel. */
export interface MessageRateLimit {
  type: 'utility.MessageRateLimit';
  /** The ID of the channel on this chain. */
  channel: string;
  /** `upokt`, or the name of a voucher. */
  denom: string;
  /** The largest net flow in a window. Null for no limit in that direction. */
  maxInflow: bigint | null;
  maxOutflow: bigint | null;
  /** 0, with neither maximum, removes the limit. */
  windowMs: bigint;
  signer: Uint8Array;
}

const row = rowsOf<IbcTransactionMessage | MessageRateLimit>();

/** ibc-go's limit. */
const MAX_RECEIVER_BYTES = 2_048;
/** Half of a transaction. */
const MAX_MEMO_BYTES = 8_192;

const ibc = row('utility.MessageIbc', MessageIbcSchema, {
  kind: 'ibc',
  signer: bySigner,
  reads: readsNothing,
  requires: 'ibc',
  fee: () => 'message_ibc_fee',
  weight: ({ messages }) => 20 * messages.length,
  powerChanges: keepsPowers,
  growth: RECORD_GROWTH,
  canFreeState: true,
  isSelfFunded: false,
  hasReceiptIds: true,
  json: ({ messages, signer }) => ({ messages: messages.map(innerJson), signer: toHex(signer) }),
  limits: { maxBytes: MAX_IBC_TRANSACTION_BYTES, mustBeSparse: true },
  wire: ({ messages, signer }) => ({ messages: messages.map(packIbcMessage), signer }),
  read({ messages, signer }) {
    checkCount(messages);
    return { messages: messages.map(unpackIbcMessage), signer };
  },
  check({ messages, signer }) {
    checkAddress('signer', signer);
    checkCount(messages);
    for (const message of messages) checkIbcMessageForm(message);
  },
});

const transfer = row('utility.MessageTransfer', MessageTransferSchema, {
  kind: 'ibc',
  signer: ({ from }) => from,
  reads: readsNothing,
  amount: ({ amount }) => amount,
  requires: 'ibc',
  spends: ({ amount, denom }) => (denom === NATIVE_DENOM ? amount : 0n),
  fee: () => 'message_transfer_fee',
  weight: () => 20,
  powerChanges: keepsPowers,
  growth: RECORD_GROWTH,
  canFreeState: true,
  isSelfFunded: false,
  hasReceiptIds: true,
  json: ({ from, channel, amount, denom, receiver, timeoutNs, memo }) => ({
    from_addr: toHex(from),
    channel,
    amount: String(amount),
    denom,
    receiver,
    timeout_ns: String(timeoutNs),
    memo,
  }),
  wire: ({ type: _, amount, ...fields }) => ({ ...fields, amount: formatAmount(amount) }),
  read: ({ from, channel, denom, amount, receiver, timeoutNs, memo }) => ({
    from,
    channel,
    denom,
    receiver,
    timeoutNs,
    memo,
    amount: readAmount(amount),
  }),
  check({ from, channel, denom, amount, receiver, timeoutNs, memo }) {
    checkAddress('from', from);
    checkId('channel', channel);
    if (denom !== NATIVE_DENOM) checkVoucher(denom);
    checkAmount(amount);
    const receiverFits = receiver !== '' && utf8Length(receiver) <= MAX_RECEIVER_BYTES;
    ensureForm(receiverFits, `the receiver must have 1 to ${MAX_RECEIVER_BYTES} bytes`);
    ensureForm(utf8Length(memo) <= MAX_MEMO_BYTES, `the memo can have at most ${MAX_MEMO_BYTES} bytes`);
    ensureForm(timeoutNs > 0n && isUint64(timeoutNs), 'the timeout must be from 1 to 2^64 - 1 nanoseconds');
  },
});

const voucherSend = row('utility.MessageVoucherSend', MessageVoucherSendSchema, {
  kind: 'ibc',
  signer: ({ from }) => from,
  reads: ({ to }) => ({ accounts: [to] }),
  amount: ({ amount }) => amount,
  requires: 'ibc',
  fee: () => SEND_FEE_PARAM,
  recipient: ({ to }) => to,
  payees: ({ to }) => [to],
  weight: () => 2,
  powerChanges: keepsPowers,
  growth: RECORD_GROWTH,
  canFreeState: true,
  isSelfFunded: false,
  json: ({ from, to, denom, amount }) => ({
    from_addr: toHex(from),
    to_addr: toHex(to),
    voucher: { denom, amount: String(amount) },
  }),
  wire: ({ from, to, denom, amount }) => ({ from, to, denom, amount: formatAmount(amount) }),
  read: ({ from, to, denom, amount }) => ({ from, to, denom, amount: readAmount(amount) }),
  check({ from, to, denom, amount }) {
    checkAddress('from', from);
    checkAddress('to', to);
    checkVoucher(denom);
    checkAmount(amount);
  },
});

export const RATE_LIMIT_ROW = row('utility.MessageRateLimit', MessageRateLimitSchema, {
  kind: 'governance',
  signer: bySigner,
  reads: readsNothing,
  requires: { rule: 'rateLimits', what: 'A rate limit' },
  fee: () => 'message_change_parameter_fee',
  weight: () => 3,
  powerChanges: keepsPowers,
  growth: 'none',
  canFreeState: true,
  isSelfFunded: false,
  json: ({ channel, denom, maxInflow, maxOutflow, windowMs, signer }) => ({
    channel,
    denom,
    max_inflow: maxInflow?.toString() ?? null,
    max_outflow: maxOutflow?.toString() ?? null,
    window_ms: Number(windowMs),
    signer: toHex(signer),
  }),
  wire: ({ type: _, maxInflow, maxOutflow, ...fields }) => ({
    ...fields,
    maxInflow: String(maxInflow ?? ''),
    maxOutflow: String(maxOutflow ?? ''),
  }),
  read: ({ signer, channel, denom, maxInflow, maxOutflow, windowMs }) => ({
    signer,
    channel,
    denom,
    windowMs,
    maxInflow: maxInflow === '' ? null : readAmount(maxInflow),
    maxOutflow: maxOutflow === '' ? null : readAmount(maxOutflow),
  }),
  check({ signer, channel, denom, maxInflow, maxOutflow, windowMs }) {
    checkAddress('signer', signer);
    checkId('channel', channel);
    if (denom !== NATIVE_DENOM) checkVoucher(denom);
    for (const max of [maxInflow, maxOutflow]) if (max) checkAmount(max);
    if (maxInflow === null && maxOutflow === null) ensureForm(windowMs === 0n, 'a rate limit needs a maximum');
    else ensureForm(isWindow(windowMs), 'the window of a rate limit must be from 1 second to 366 days');
  },
});

export const IBC_ROWS = [ibc, transfer, voucherSend, RATE_LIMIT_ROW];

export interface PacketJson {
  sequence: string;
  source_channel: string;
  destination_channel: string;
  transfer: { amount: string; path: string; sender: string; receiver: string; memo: string } | null;
}

function innerJson(message: IbcMessage) {
  const { typeUrl, value } = packIbcMessage(message);
  return { type_url: typeUrl, value: toHex(value), ...subjectJson(message) };
}

/** The existing client, connection or channel that a message names, or its packet. */
function subjectJson(message: IbcMessage): { id?: string; packet?: PacketJson } {
  switch (message.$typeName) {
    case 'ibc.core.client.v1.MsgCreateClient':
    case 'ibc.core.channel.v1.MsgChannelOpenInit':
    case 'ibc.core.channel.v1.MsgChannelOpenTry':
      return {};
    case 'ibc.core.client.v1.MsgUpdateClient':
    case 'ibc.core.connection.v1.MsgConnectionOpenInit':
    case 'ibc.core.connection.v1.MsgConnectionOpenTry':
      return { id: message.clientId };
    case 'ibc.core.client.v1.MsgRecoverClient':
      return { id: message.subjectClientId };
    case 'ibc.core.connection.v1.MsgConnectionOpenAck':
    case 'ibc.core.connection.v1.MsgConnectionOpenConfirm':
      return { id: message.connectionId };
    case 'ibc.core.channel.v1.MsgChannelOpenAck':
    case 'ibc.core.channel.v1.MsgChannelOpenConfirm':
      return { id: message.channelId };
    default:
      return message.packet ? { packet: packetJson(message.packet) } : {};
  }
}

function packetJson({ sequence, sourceChannel, destinationChannel, data }: Packet): PacketJson {
  const parsed = parseTransferData(data);
  const transfer = parsed && {
    amount: String(parsed.amount),
    path: parsed.denom,
    sender: parsed.sender,
    receiver: parsed.receiver,
    memo: parsed.memo,
  };
  return {
    sequence: String(sequence),
    source_channel: sourceChannel,
    destination_channel: destinationChannel,
    transfer,
  };
}

function checkVoucher(denom: string): void {
  ensureForm(VOUCHER_DENOM.test(denom), 'the denom of a voucher must be ibc/ and 64 upper-case hex digits');
}

function checkCount({ length }: readonly unknown[]): void {
  ensureForm(length > 0 && length <= MAX_IBC_MESSAGES, `a MessageIbc must carry 1 to ${MAX_IBC_MESSAGES} messages`);
}

function utf8Length(text: string): number {
  return new TextEncoder().encode(text).length;
}
