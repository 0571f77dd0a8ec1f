import type { IbcHeight } from './tendermint/height.ts';

/** The keys of the state tries `ibc` and `token`. Those of `ibc` are ICS-24 paths, which other chains use too. */

/** The tries whose keys are text paths: what other chains verify, and the ledger of tokens. */
export const IBC_TREES = ['ibc', 'token'] as const;
/** Printable ASCII without spaces and backslashes. The longest key that the ledger writes has under 200 characters. */
export const IBC_KEY = /^[!-[\]-~]{1,512}$/;

/** The name of the network's own token in messages and in the state. Packets have its `nativePath`. */
export const NATIVE_DENOM = 'upokt';
/** The name of every other token. */
export const VOUCHER_DENOM = /^ibc\/[0-9A-F]{64}$/;

/** The name of the store that holds Potoroo's IBC state. */
export const COMMITMENT_PREFIX = 'ibc';
/** The only port on Potoroo. */
export const TRANSFER_PORT = 'transfer';

/** Begins the keys of the trie `ibc` that record this chain's own checkpoints. */
export const CHECKPOINTS_PREFIX = 'checkpoints/';

/** What comes before the number in an ID, and the key of the next number. */
export const ID_KINDS = {
  client: { prefix: '07-tendermint-', counterKey: 'nextClientSequence' },
  connection: { prefix: 'connection-', counterKey: 'nextConnectionSequence' },
  channel: { prefix: 'channel-', counterKey: 'nextChannelSequence' },
} as const;

export type IdKind = keyof typeof ID_KINDS;

/** The ID of a client, connection or channel on any chain. It has no slash, so it cannot alter a key's meaning. */
export const IDENTIFIER = /^[A-Za-z0-9._+\-#[\]<>]{1,64}$/;
export const PORT_ID = /^[A-Za-z0-9._+\-#[\]<>]{1,128}$/;

/** One end of a channel. */
export interface ChannelEnd {
  readonly portId: string;
  readonly channelId: string;
}

export function clientStateKey(clientId: string): string {
  return `clients/${clientId}/clientState`;
}

/** Followed by a height in base 10. */
export function consensusStatePrefix(clientId: string, revision: bigint): string {
  return `clients/${clientId}/consensusStates/${revision}-`;
}

export function consensusStateKey(clientId: string, height: IbcHeight): string {
  return consensusStatePrefix(clientId, height.revisionNumber) + height.revisionHeight;
}

/** Holds the ID of the client that replaces a recovered one. */
export function substituteKey(clientId: string): string {
  return `clients/${clientId}/substitute`;
}

export function connectionKey(connectionId: string): string {
  return `connections/${connectionId}`;
}

export function channelKey(end: ChannelEnd): string {
  return `channelEnds/${channelPath(end)}`;
}

export function nextSequenceSendKey(end: ChannelEnd): string {
  return `nextSequenceSend/${channelPath(end)}`;
}

/** @param end the packet's source */
export function commitmentKey(end: ChannelEnd, sequence: bigint): string {
  return `commitments/${channelPath(end)}/sequences/${sequence}`;
}

/** @param end the packet's destination */
export function receiptKey(end: ChannelEnd, sequence: bigint): string {
  return `receipts/${channelPath(end)}/sequences/${sequence}`;
}

/** @param end the packet's destination */
export function ackKey(end: ChannelEnd, sequence: bigint): string {
  return `acks/${channelPath(end)}/sequences/${sequence}`;
}

function channelPath({ portId, channelId }: ChannelEnd): string {
  return `ports/${portId}/channels/${channelId}`;
}

/** In the trie `token`, like the keys below. @param address in hex */
export function balanceKey(address: string, denom: string): string {
  return `balance/${address}/${denom}`;
}

export function denomKey(denom: string): string {
  return `denom/${denom}`;
}

export function escrowKey(channelId: string, denom: string): string {
  return `escrow/${channelId}/${denom}`;
}

/** Holds a sent packet until it is acknowledged or timed out. */
export function packetKey(channelId: string, sequence: bigint): string {
  return `packet/${channelId}/${sequence}`;
}

/** Begins the keys of all rate limits. */
export const RATE_LIMITS_PREFIX = 'limit/';

export function rateLimitKey(channelId: string, denom: string): string {
  return `${RATE_LIMITS_PREFIX}${channelId}/${denom}`;
}
