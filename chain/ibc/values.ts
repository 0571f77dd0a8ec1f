import { fromBinary, type MessageInitShape } from '@bufbuild/protobuf';
import { AnySchema } from '@bufbuild/protobuf/wkt';
import { formatAmount, parseAmount } from '../encoding/amounts.ts';
import { encodeCanonical } from '../encoding/canonical.ts';
import { type Channel, ChannelSchema, type Packet, PacketSchema } from '../gen/ibc/channel_pb.ts';
import { type ConnectionEnd, ConnectionEndSchema } from '../gen/ibc/connection_pb.ts';
import {
  type ClientState,
  ClientStateSchema,
  type ConsensusState,
  ConsensusStateSchema,
} from '../gen/ibc/tendermint_pb.ts';
import { DenomSchema } from '../gen/ibc/transfer_pb.ts';
import { pack } from './messages.ts';

/** The values of the tries `ibc` and `token`. Those of `ibc` have ibc-go's encoding. Decode only stored values. */

/** The version that Potoroo offers in a connection handshake. It is ibc-go's default. */
export const CONNECTION_VERSION = { identifier: '1', features: ['ORDER_ORDERED', 'ORDER_UNORDERED'] };

/** A voucher. */
export interface Denom {
  readonly path: string;
  /** Held by accounts, escrowed, or sent home in a packet that is still open. */
  readonly supply: bigint;
}

export function encodeClientState(state: ClientState): Uint8Array {
  return encodeCanonical(AnySchema, pack(ClientStateSchema, state));
}

export function decodeClientState(bytes: Uint8Array): ClientState {
  return fromBinary(ClientStateSchema, fromBinary(AnySchema, bytes).value);
}

export function encodeConsensusState(state: ConsensusState): Uint8Array {
  return encodeCanonical(AnySchema, pack(ConsensusStateSchema, state));
}

export function decodeConsensusState(bytes: Uint8Array): ConsensusState {
  return fromBinary(ConsensusStateSchema, fromBinary(AnySchema, bytes).value);
}

export function encodeConnection(end: MessageInitShape<typeof ConnectionEndSchema>): Uint8Array {
  return encodeCanonical(ConnectionEndSchema, end);
}

export function decodeConnection(bytes: Uint8Array): ConnectionEnd {
  return fromBinary(ConnectionEndSchema, bytes);
}

export function encodeChannel(end: MessageInitShape<typeof ChannelSchema>): Uint8Array {
  return encodeCanonical(ChannelSchema, end);
}

export function decodeChannel(bytes: Uint8Array): Channel {
  return fromBinary(ChannelSchema, bytes);
}

export function encodePacket(packet: Packet): Uint8Array {
  return encodeCanonical(PacketSchema, packet);
}

export function decodePacket(bytes: Uint8Array): Packet {
  return fromBinary(PacketSchema, bytes);
}

/** Null once the supply is zero. */
export function encodeDenom({ path, supply }: Denom): Uint8Array | null {
  return supply === 0n ? null : encodeCanonical(DenomSchema, { path, supply: formatAmount(supply) });
}

export function decodeDenom(bytes: Uint8Array): Denom {
  const { path, supply } = fromBinary(DenomSchema, bytes);
  return { path, supply: parseAmount(supply) };
}

/** A balance or an escrow, as base-10 text. Null for zero. */
export function encodeTokenAmount(amount: bigint): Uint8Array | null {
  return amount === 0n ? null : new TextEncoder().encode(formatAmount(amount));
}

export function decodeTokenAmount(bytes: Uint8Array | null): bigint {
  return bytes === null ? 0n : parseAmount(new TextDecoder().decode(bytes));
}

/** The value of every packet receipt. */
export const RECEIPT = Uint8Array.of(1);
