import { CodedError } from '#runtime/errors.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { concatBytes } from '#wasm/slices.ts';
import { fromBech32, HEX_ADDRESS } from '../encoding/address-text.ts';
import { encodeUint64 } from '../encoding/bigint.ts';
import { toHex } from '../encoding/hex.ts';
import { hasControlCharacter } from '../encoding/text.ts';
import type { Packet } from '../gen/ibc/channel_pb.ts';
import { type ChannelEnd, NATIVE_DENOM, VOUCHER_DENOM } from './paths.ts';
import { compareHeights, type IbcHeight, isZeroHeight } from './tendermint/height.ts';

/** Packets (ICS-04), and the data, acknowledgements and denominations of token transfers (ICS-20). */

export const ICS20_VERSION = 'ics20-1';
export { NATIVE_DENOM, VOUCHER_DENOM };

/** Corrects the letter case of a token's name. It does not check the name. */
export function normalizeDenom(text: string): string {
  return text.toLowerCase() === NATIVE_DENOM ? NATIVE_DENOM : text.toUpperCase().replace(/^IBC\//, 'ibc/');
}
/** About 40 hops. */
const MAX_PATH_BYTES = 1_024;

/** The reasons for which Potoroo refuses the tokens in a packet. */
export const ACK_ERRORS = ['IBC_DATA_INVALID', 'IBC_RECEIVER_INVALID', 'IBC_AMOUNT_INVALID'] as const;
export type AckError = (typeof ACK_ERRORS)[number];

/** The data of an ICS-20 packet. */
export interface TransferData {
  /** At least 1. Other chains allow up to 2^256 - 1. */
  readonly amount: bigint;
  /** The token's path, not its name. */
  readonly denom: string;
  readonly memo: string;
  readonly receiver: string;
  readonly sender: string;
}

const DATA_KEYS = ['amount', 'denom', 'memo', 'receiver', 'sender'];
/** Go would read `010` as 8. 2^256 has 78 digits. */
const AMOUNT = /^[1-9][0-9]{0,77}$/;
const LONE_SURROGATE = /\p{Cs}/u;

export function sourceOf(packet: Packet): ChannelEnd {
  return { portId: packet.sourcePort, channelId: packet.sourceChannel };
}

export function destinationOf(packet: Packet): ChannelEnd {
  return { portId: packet.destinationPort, channelId: packet.destinationChannel };
}

/** What the sending chain stores for a packet. It covers the timeouts and the data, but not the channel ends. */
export function packetCommitment({ timeoutTimestamp, timeoutHeight, data }: Packet): Uint8Array {
  const numbers = [timeoutTimestamp, timeoutHeight?.revisionNumber ?? 0n, timeoutHeight?.revisionHeight ?? 0n];
  return sha256(concatBytes([...numbers.map(encodeUint64), sha256(data)]));
}

/** True if the receiving chain, at this height and time, must refuse the packet. A timeout of zero is none. */
export function hasTimedOut(
  { timeoutTimestamp, timeoutHeight }: Pick<Packet, 'timeoutTimestamp' | 'timeoutHeight'>,
  height: IbcHeight,
  timeNs: bigint,
): boolean {
  if (timeoutTimestamp !== 0n && timeNs >= timeoutTimestamp) return true;
  return !isZeroHeight(timeoutHeight) && compareHeights(height, timeoutHeight!) >= 0;
}

export function encodeTransferData({ amount, denom, memo, receiver, sender }: TransferData): Uint8Array {
  return encodeJson({ amount: amount.toString(), denom, ...(memo === '' ? {} : { memo }), receiver, sender });
}

/**
 * Null for anything but the plainest form. Go ignores the case of keys and accepts other number formats, and two
 * readings of one packet would create tokens.
 */
export function parseTransferData(bytes: Uint8Array): TransferData | null {
  const json = parseJsonObject(bytes);
  if (json === null || !Object.keys(json).every((key) => DATA_KEYS.includes(key))) return null;
  const { amount, denom, memo = '', receiver, sender } = json;
  if (typeof amount !== 'string' || !AMOUNT.test(amount) || typeof denom !== 'string' || !isPath(denom)) return null;
  if (typeof memo !== 'string' || typeof receiver !== 'string' || typeof sender !== 'string') return null;
  return { amount: BigInt(amount), denom, memo, receiver, sender };
}

/** The hex address of the sender of one of this chain's packets. Before protocol version 4, packets name it in hex. */
export function senderAddress({ sender }: TransferData): string | null {
  return HEX_ADDRESS.test(sender) ? sender : fromBech32(sender);
}

/** True for a token path that the state can hold. */
export function isPath(path: string): boolean {
  const isText = !hasControlCharacter(path) && !LONE_SURROGATE.test(path);
  return path !== '' && isText && new TextEncoder().encode(path).length <= MAX_PATH_BYTES;
}

/** What packets call the network's own token, such as `uacme`. @param token its name in the genesis file */
export function nativePath(token: string): string {
  return `u${token.toLowerCase()}`;
}

/** The name under which accounts hold the token of this path. @param token as for `nativePath` */
export function denomOf(path: string, token: string): string {
  return path === nativePath(token) ? NATIVE_DENOM : voucherDenom(path);
}

/** The name of another chain's token. */
export function voucherDenom(path: string): string {
  return `ibc/${toHex(sha256(new TextEncoder().encode(path))).toUpperCase()}`;
}

/** What the chain at this end puts before the path of a token that it receives. */
export function pathPrefix({ portId, channelId }: ChannelEnd): string {
  return `${portId}/${channelId}/`;
}

/** The acknowledgement that Potoroo writes. ibc-go refuses any other spelling. @param error null for success */
export function encodeAck(error: AckError | null): Uint8Array {
  return encodeJson(error === null ? { result: 'AQ==' } : { error });
}

/** The error in the acknowledgement of another chain, or null for success. @throws IBC_ACK_INVALID */
export function ackErrorOf(bytes: Uint8Array): string | null {
  const [entry, ...more] = Object.entries(parseJsonObject(bytes) ?? {});
  const [key, value] = entry ?? [];
  if (more.length === 0 && typeof value === 'string' && (key === 'result' || key === 'error'))
    return key === 'error' ? value : null;
  throw new CodedError('IBC_ACK_INVALID', 'An acknowledgement must be a JSON object with one string: result or error.');
}

function encodeJson(value: object): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(value));
}

function parseJsonObject(bytes: Uint8Array): Record<string, unknown> | null {
  try {
    const json: unknown = JSON.parse(new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes));
    return typeof json === 'object' && !Array.isArray(json) ? (json as Record<string, unknown> | null) : null;
  } catch {
    return null;
  }
}
