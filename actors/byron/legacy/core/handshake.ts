import { join } from '#actors/byron/chain/cbor-writer.ts';
import { latin1 } from '#actors/byron/chain/hashes.ts';
import { unmapIpv4 } from '#actors/byron/peering/address.ts';
import { CodedError } from '#runtime/errors.ts';
import { readU32, u32 } from './frames.ts';

const VERSION = 0;
const ENDPOINT = 0;
/** A request holds two numbers and `host:port:endpoint`. */
const REQUEST_BYTES_MAX = 512;

const ACCEPTED = 0;
const INVALID = 1;
const CROSSED = 2;
const HOST_MISMATCH = 3;
const UNSUPPORTED_VERSION = 0xffff_ffff;
const REFUSALS: Readonly<Record<number, string>> = {
  [INVALID]: 'the request is invalid',
  [CROSSED]: 'it is already connected to this node',
  [HOST_MISMATCH]: 'the claimed host is not the source of the connection',
  [UNSUPPORTED_VERSION]: 'the transport version is unsupported',
};

/**
 * The first bytes of an outbound connection. The own address is empty, as for a node behind NAT, so the peer answers on
 * this socket and two connection attempts cannot cross.
 */
export const CONNECT_REQUEST = join(u32(VERSION), u32(8), u32(ENDPOINT), u32(0));

/** The end of a handshake: the reply to send, and either the bytes after the handshake or the reason to disconnect. */
export type HandshakeResult = { readonly reply: Uint8Array } & (
  | { readonly rest: Uint8Array }
  | { readonly refusal: CodedError }
);

/** Reads the reply to `CONNECT_REQUEST`. Returns `undefined` while it is incomplete. */
export function readConnectReply(received: Uint8Array): HandshakeResult | undefined {
  if (received.length < 4) return undefined;
  const code = readU32(received, 0);
  const reply = new Uint8Array();
  if (code === ACCEPTED) return { reply, rest: received.subarray(4) };
  const reason = REFUSALS[code] ?? 'it does not use the legacy protocol on this port';
  return { reply, refusal: new CodedError('PEER_REFUSED', `the peer refused the connection: ${reason}`) };
}

/** Answers a peer's request. `undefined` while it is incomplete. @param source the socket's remote IP address */
export function answerConnectRequest(received: Uint8Array, source: string): HandshakeResult | undefined {
  if (received.length < 8) return undefined;
  if (readU32(received, 0) !== VERSION) return refuse(UNSUPPORTED_VERSION, u32(VERSION));
  const length = readU32(received, 4);
  if (length < 8 || length > REQUEST_BYTES_MAX) return refuse(INVALID);
  if (received.length < 8 + length) return undefined;
  if (readU32(received, 8) !== ENDPOINT || readU32(received, 12) !== length - 8) return refuse(INVALID);
  const address = latin1(received.subarray(16, 8 + length));
  const host = address === '' ? source : /^\[?(.+?)\]?:\d+:\d+$/.exec(address)?.[1];
  if (host === undefined) return refuse(INVALID);
  if (unmapIpv4(host) !== unmapIpv4(source)) return refuse(HOST_MISMATCH, sized(host), sized(unmapIpv4(source)));
  return { reply: u32(ACCEPTED), rest: received.subarray(8 + length) };
}

function refuse(code: number, ...details: readonly Uint8Array[]): HandshakeResult {
  const refusal = new CodedError('PEER_REFUSED', `refused the peer's connection: ${REFUSALS[code]}`);
  return { reply: join(u32(code), ...details), refusal };
}

function sized(host: string): Uint8Array {
  return join(u32(host.length), Buffer.from(host, 'latin1'));
}
