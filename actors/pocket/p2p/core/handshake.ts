import { decodeCertificate, verifyCertificate } from '#chain/consensus/certificate.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { isInvalidData } from '#chain/encoding/invalid-data.ts';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';
import { concatBytes } from '#wasm/slices.ts';
import type { Violation } from './score.ts';
import type { Credentials } from './sentries/roles.ts';

/** Version of the p2p protocols. Nodes with different versions refuse each other. */
export const P2P_VERSION = 1;

/** Validators per sentry. */
export const MAX_CARRIED = 8;

/** Fits a verdict, or a hello with the certificates of a sentry, which take under 400 bytes each. */
export const MAX_HANDSHAKE_BYTES = 4 * 1024;
const MAX_NETWORK_ID_BYTES = 64;
const MAX_CODE_BYTES = 64;
const MAX_REASON_BYTES = 512;

/** The first frame of a consensus stream. The version is the first field in every version. */
export interface Hello {
  readonly version: number;
  readonly networkId: string;
  /** Canonical bytes of a stream certificate; empty from a node without a validator key. */
  readonly certificate: Uint8Array;
}

/** The response to a hello. It gives the reason for a refusal, for the log of the refused node. */
export interface Verdict {
  readonly accepted: boolean;
  /** Stable code of the refusal. When accepted, it is empty or a warning. */
  readonly code: string;
  readonly reason: string;
}

export function encodeHello({ version, networkId, certificate }: Hello): Uint8Array {
  const id = new TextEncoder().encode(networkId);
  return concatBytes([Uint8Array.of(version >> 8, version, id.length), id, certificate]);
}

/** @throws HELLO_MALFORMED, HELLO_WRONG_VERSION */
export function decodeHello(bytes: Uint8Array): Hello {
  if (bytes.length < 3) throw malformed();
  const version = new DataView(bytes.buffer, bytes.byteOffset).getUint16(0);
  if (version !== P2P_VERSION) {
    const message = `p2p version mismatch: this node has ${P2P_VERSION}, the peer has ${version}`;
    throw new CodedError('HELLO_WRONG_VERSION', message, { ours: P2P_VERSION, theirs: version });
  }
  const length = bytes[2]!;
  if (length === 0 || length > MAX_NETWORK_ID_BYTES || bytes.length < 3 + length) throw malformed();
  const networkId = printable(bytes.subarray(3, 3 + length));
  return { version, networkId, certificate: bytes.subarray(3 + length) };
}

export function encodeVerdict({ accepted, code, reason }: Verdict): Uint8Array {
  const codeBytes = new TextEncoder().encode(code).subarray(0, MAX_CODE_BYTES);
  const reasonBytes = new TextEncoder().encode(reason).subarray(0, MAX_REASON_BYTES);
  return concatBytes([Uint8Array.of(accepted ? 1 : 0, codeBytes.length), codeBytes, reasonBytes]);
}

/** Replaces non-printable characters, because code and reason are logged. @throws HELLO_MALFORMED */
export function decodeVerdict(bytes: Uint8Array): Verdict {
  const length = bytes[1];
  if (length === undefined || bytes[0]! > 1 || length > MAX_CODE_BYTES || bytes.length < 2 + length) throw malformed();
  const code = bytes.subarray(2, 2 + length);
  const reason = bytes.subarray(2 + length, 2 + length + MAX_REASON_BYTES);
  return { accepted: bytes[0] === 1, code: printable(code), reason: printable(reason) };
}

/** The context in which a hello is validated. */
export interface HelloContext {
  readonly networkId: string;
  /** The peer id that libp2p authenticated, as text. */
  readonly peerId: string;
  readonly nowMs: number;
  /** True for the hex address of a validator or a private peer, which does not need room for an observer. */
  hasReservedSlot(address: string): boolean;
  /** Whether there is room for another peer with this hex address. */
  roomFor(address: string): boolean;
  /** Whether there is room for another non-validator. */
  readonly roomForObserver: boolean;
}

export type Refusal = Extract<HelloResult, { accepted: false }>;
export type HelloResult =
  | {
      readonly accepted: true;
      /** Address of the certificate's key, hex. Empty without a certificate. */
      readonly address: string;
      readonly carried: Credentials['carried'];
      /** The certificates under which discovery lists the peer, by hex address. */
      readonly listings: ReadonlyMap<string, Uint8Array>;
      /** When the first of its certificates expires. */
      readonly expiresMs: number;
      /** The code of a warning for the peer. */
      readonly warning?: string;
    }
  | {
      readonly accepted: false;
      readonly offence: Violation;
      readonly code: string;
      readonly reason: string;
      /** The peer's network ID, if that is why it is refused. */
      readonly otherNetwork?: string;
    };

/**
 * Decides whether to admit the peer, and under which address. Never throws.
 * @param delegations the certificates of the validators that a sentry carries
 */
export function validateHello(
  payload: Uint8Array,
  context: HelloContext,
  delegations: readonly Uint8Array[] = [],
): HelloResult {
  try {
    return validateDecoded(decodeHello(payload), delegations, context);
  } catch (error) {
    const { code, message, data } = toErrorRecord(error);
    const network = code === 'HELLO_WRONG_NETWORK' && { otherNetwork: String(data.theirs) };
    return { accepted: false, offence: offenceOf(error), code, reason: message, ...network };
  }
}

function validateDecoded(
  { networkId, certificate }: Hello,
  delegations: readonly Uint8Array[],
  context: HelloContext,
): HelloResult {
  if (networkId !== context.networkId) {
    throw new CodedError(
      'HELLO_WRONG_NETWORK',
      `network mismatch: this node is on ${context.networkId}, the peer is on ${networkId}`,
      { theirs: networkId },
    );
  }
  if (certificate.length === 0 && delegations.length > 0) throw malformed();
  const certificates = certificate.length > 0 ? [certificate, ...delegations] : [];
  // A non-validator's address is kept too, so it need not reconnect when it becomes a validator.
  const addresses = certificates.map((one) => toHex(verifyCertificate(one, context)));
  const [address = '', ...carried] = addresses;
  if (![address, ...carried].some((one) => context.hasReservedSlot(one)) && !context.roomForObserver) {
    throw new CodedError('HELLO_OBSERVERS_FULL', 'this node has reached its limit of non-validator peers');
  }
  if (!addresses.every((one) => context.roomFor(one))) {
    throw new CodedError('HELLO_ADDRESS_FULL', 'this node has reached its limit of peers with the same validator key');
  }
  const expiresMs = Math.min(...certificates.map((one) => decodeCertificate(one).expiresMs));
  const proofs = certificates.map((one, index) => [addresses[index]!, Uint8Array.from(one)] as const);
  return { accepted: true, address, carried, listings: new Map(selectListings(proofs)), expiresMs };
}

/** A sentry is found by the address of each of its validators. @param keys a peer's own, then those that it carries */
export function selectListings<K>(keys: readonly K[]): readonly K[] {
  return keys.length > 1 ? keys.slice(1) : keys;
}

function offenceOf(error: unknown): Violation {
  if (!isInvalidData(error)) return 'hello_unchecked';
  if (hasCode(error, 'HELLO_WRONG_VERSION')) return 'wrong_version';
  if (hasCode(error, 'HELLO_WRONG_NETWORK') || hasCode(error, 'CERTIFICATE_WRONG_NETWORK')) return 'wrong_network';
  if (hasCode(error, 'HELLO_OBSERVERS_FULL')) return 'observers_full';
  if (hasCode(error, 'HELLO_ADDRESS_FULL')) return 'too_many_connections';
  if (hasCode(error, 'HELLO_MALFORMED')) return 'hello_malformed';
  return hasCode(error, 'CERTIFICATE_EXPIRED') ? 'certificate_expired' : 'certificate_invalid';
}

/** Decodes text from a peer for a log or a terminal. */
export function printable(bytes: Uint8Array): string {
  return String.fromCharCode(...bytes).replace(/[^ -~]/g, '?');
}

function malformed(): CodedError {
  return new CodedError('HELLO_MALFORMED', 'the first frame of the stream is not a handshake');
}
