import { fromBech32, HEX_ADDRESS, toBech32 } from '#chain/encoding/address-text.ts';
import { MAX_AMOUNT } from '#chain/encoding/amounts.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import type { Packet } from '#chain/gen/ibc/channel_pb.ts';
import { hasRule } from '#chain/governance/versions.ts';
import {
  type AckError,
  denomOf,
  destinationOf,
  isPath,
  NATIVE_DENOM,
  nativePath,
  parseTransferData,
  pathPrefix,
  senderAddress,
  sourceOf,
  type TransferData,
} from '#chain/ibc/packet.ts';
import { balanceKey, type ChannelEnd, denomKey, escrowKey } from '#chain/ibc/paths.ts';
import { decodeDenom, decodeTokenAmount, encodeDenom, encodeTokenAmount } from '#chain/ibc/values.ts';
import {
  cutNote,
  type PacketNote,
  type PacketTokens,
  type TokenCause,
  type TransferDirection,
} from '#chain/state/ibc-history.ts';
import { POOL_IBC_ESCROW } from '#chain/state/pools.ts';
import type { MessageTransfer, MessageVoucherSend } from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import { isPool, type LedgerRules } from '../rules.ts';
import type { IbcContext } from './context.ts';
import { admitInflow, reserveOutflow, settleOutflow } from './rate-limits.ts';

/** Token transfers (ICS-20). A voucher that goes back the way it came is burned. Any other token is escrowed. */

const ESCROW_POOL = toHex(POOL_IBC_ESCROW);

/** Why this chain refuses the tokens of a packet. */
export type Refusal = AckError | 'IBC_RATE_LIMITED';

/** The tokens in a packet, as this chain sees them. */
export interface Movement {
  /** The hex address of the account on this chain: the sender or the receiver. */
  readonly account: string;
  readonly channelId: string;
  readonly path: string;
  readonly denom: string;
  readonly amount: bigint;
  /** True if they enter or leave the channel's escrow. Otherwise they are minted or burned. */
  readonly isEscrowed: boolean;
}

/** The movement of a packet that this chain has sent. Null only for one that it cannot have sent. */
export function outgoingMovement(packet: Packet, { token }: LedgerRules): Movement | null {
  const data = parseTransferData(packet.data);
  const account = data && senderAddress(data);
  return data === null || account === null ? null : sentOn(sourceOf(packet), account, data, token);
}

/** The movement that a packet of another chain asks for, or why it is refused. */
export function incomingMovement(packet: Packet, rules: LedgerRules): Movement | AckError {
  const data = parseTransferData(packet.data);
  if (data === null) return 'IBC_DATA_INVALID';
  const { path, isEscrowed } = arrivalOf(packet, data);
  // The limit also holds for the longer path, so that the voucher can always be sent back.
  if (!isPath(path)) return 'IBC_DATA_INVALID';
  const account = receiverAddress(data, rules);
  if (account === null) return 'IBC_RECEIVER_INVALID';
  const [channelId, denom] = [packet.destinationChannel, denomOf(path, rules.token)];
  return { account, channelId, path, denom, amount: data.amount, isEscrowed };
}

function arrivalOf(packet: Packet, { denom }: TransferData): Pick<Movement, 'path' | 'isEscrowed'> {
  const theirPrefix = pathPrefix(sourceOf(packet));
  const isEscrowed = denom.startsWith(theirPrefix);
  return { path: isEscrowed ? denom.slice(theirPrefix.length) : pathPrefix(destinationOf(packet)) + denom, isEscrowed };
}

function receiverAddress({ receiver }: TransferData, rules: LedgerRules): string | null {
  const account = (hasRule(rules.version, 'bech32Packets') && fromBech32(receiver, rules.addressPrefix)) || receiver;
  return HEX_ADDRESS.test(account) ? account : null;
}

/** What a packet asks for, also if it is refused. Null if its data is invalid. */
export function packetTokens(packet: Packet, direction: TransferDirection, rules: LedgerRules): PacketTokens | null {
  const data = parseTransferData(packet.data);
  if (data === null) return null;
  const path = direction === 'out' ? data.denom : arrivalOf(packet, data).path;
  return {
    account: direction === 'out' ? senderAddress(data) : receiverAddress(data, rules),
    sender: cutNote(data.sender),
    receiver: cutNote(data.receiver),
    memo: cutNote(data.memo),
    denom: denomOf(path, rules.token),
    path,
    amount: data.amount,
  };
}

/** Takes the tokens of a transfer from its sender. @throws INSUFFICIENT_FUNDS, IBC_RATE_LIMITED */
export function sendTokens(context: IbcContext, own: ChannelEnd, transfer: MessageTransfer): TransferData {
  const { denom, amount, memo, receiver } = transfer;
  const { version, addressPrefix, token } = context.rules;
  const account = toHex(transfer.from);
  const sender = hasRule(version, 'bech32Packets') ? toBech32(account, addressPrefix) : account;
  debit(context, account, denom, amount, { reason: 'ibc_send', detail: own.channelId, packet: noteOf(receiver, memo) });
  const path = denom === NATIVE_DENOM ? nativePath(token) : decodeDenom(context.store.token.get(denomKey(denom))!).path;
  const data = { amount, denom: path, memo, receiver, sender };
  const movement = sentOn(own, account, data, token);
  reserveOutflow(context, movement);
  if (movement.isEscrowed) addEscrow(context, movement, amount);
  return data;
}

/** Credits the receiver of a packet. If it returns an error, nothing has moved. */
export function receiveTokens(context: IbcContext, packet: Packet): Refusal | null {
  const movement = incomingMovement(packet, context.rules);
  if (typeof movement === 'string') return movement;
  const { account, denom, amount, isEscrowed } = movement;
  if (isPool(context.rules, context.height, fromHex(account))) return 'IBC_RECEIVER_INVALID';
  const available = isEscrowed ? escrowOf(context, movement) : MAX_AMOUNT - supplyOf(context, movement);
  if (amount > available) return 'IBC_AMOUNT_INVALID';
  if (!admitInflow(context, movement)) return 'IBC_RATE_LIMITED';
  if (isEscrowed) addEscrow(context, movement, -amount);
  else addSupply(context, movement, amount);
  const { sender, memo } = parseTransferData(packet.data)!;
  const cause = { reason: 'ibc_receive', detail: movement.channelId, packet: noteOf(sender, memo) } as const;
  addBalance(context, account, denom, amount, cause);
  return null;
}

/** Completes a send. The supply falls only now, so that a refund can never overflow it. */
export function confirmTokens(context: IbcContext, packet: Packet): void {
  const movement = outgoingMovement(packet, context.rules)!;
  settleOutflow(context, movement, packet.sequence, 'delivered');
  if (!movement.isEscrowed) addSupply(context, movement, -movement.amount);
}

/** Undoes a send. @throws INSUFFICIENT_FUNDS if the other chain has returned tokens that it denies receiving */
export function refundTokens(context: IbcContext, packet: Packet): void {
  const movement = outgoingMovement(packet, context.rules)!;
  const { account, channelId, denom, amount, isEscrowed } = movement;
  if (isEscrowed && escrowOf(context, movement) < amount) {
    throw new CodedError('INSUFFICIENT_FUNDS', `The escrow of ${channelId} does not cover the refund.`);
  }
  settleOutflow(context, movement, packet.sequence, 'refunded');
  if (isEscrowed) addEscrow(context, movement, -amount);
  const { receiver, memo } = parseTransferData(packet.data)!;
  const cause = { reason: 'ibc_refund', detail: channelId, packet: noteOf(receiver, memo) } as const;
  addBalance(context, account, denom, amount, cause);
}

function noteOf(account: string, memo: string): PacketNote {
  return { account: cutNote(account), memo: cutNote(memo) };
}

/** @throws INSUFFICIENT_FUNDS */
export function sendVoucher(context: IbcContext, { from, to, amount, denom }: MessageVoucherSend): void {
  debit(context, toHex(from), denom, amount, { reason: 'transfer', counterparty: toHex(to) });
  addBalance(context, toHex(to), denom, amount, { reason: 'transfer', counterparty: toHex(from) });
}

function sentOn(own: ChannelEnd, account: string, { denom: path, amount }: TransferData, token: string): Movement {
  const isEscrowed = !path.startsWith(pathPrefix(own));
  return { account, channelId: own.channelId, path, denom: denomOf(path, token), amount, isEscrowed };
}

function debit(context: IbcContext, account: string, denom: string, amount: bigint, cause: TokenCause): void {
  const isNative = denom === NATIVE_DENOM;
  const balance = isNative ? context.accounts.get(account) : amountAt(context, balanceKey(account, denom));
  if (balance < amount) {
    throw new CodedError('INSUFFICIENT_FUNDS', `The fee was paid, but the account has only ${balance} ${denom}.`);
  }
  addBalance(context, account, denom, -amount, cause);
}

function addBalance(context: IbcContext, account: string, denom: string, amount: bigint, cause: TokenCause): void {
  const { accounts, store } = context;
  if (denom === NATIVE_DENOM) {
    accounts.add(account, amount, cause);
    return;
  }
  addAt(context, balanceKey(account, denom), amount);
  store.log.addVoucherChange({ index: accounts.transactionIndex, address: account, denom, amount, ...cause });
}

function escrowOf(context: IbcContext, { channelId, denom }: Movement): bigint {
  return amountAt(context, escrowKey(channelId, denom));
}

function addEscrow(context: IbcContext, { channelId, denom }: Movement, amount: bigint): void {
  addAt(context, escrowKey(channelId, denom), amount);
  if (denom === NATIVE_DENOM) context.pools.add(ESCROW_POOL, amount);
}

function supplyOf({ store }: IbcContext, { denom }: Movement): bigint {
  const bytes = store.token.get(denomKey(denom));
  return bytes === null ? 0n : decodeDenom(bytes).supply;
}

function addSupply(context: IbcContext, movement: Movement, amount: bigint): void {
  const { denom, path } = movement;
  context.store.token.set(denomKey(denom), encodeDenom({ path, supply: supplyOf(context, movement) + amount }));
}

function amountAt({ store }: IbcContext, key: string): bigint {
  return decodeTokenAmount(store.token.get(key));
}

function addAt(context: IbcContext, key: string, amount: bigint): void {
  context.store.token.set(key, encodeTokenAmount(amountAt(context, key) + amount));
}
