import { verify } from '#wasm/ed25519/ed25519.ts';
import { addressOf } from '../encoding/address.ts';
import { check, decodeCanonical, defineFormat, encodeCanonical, ensure, NETWORK_ID } from '../encoding/canonical.ts';
import { PUBLIC_KEY_BYTES, SIGNATURE_BYTES } from '../encoding/sizes.ts';
import { StreamCertificateSchema, StreamCertificateSignBytesSchema } from '../gen/consensus_pb.ts';

const CERTIFICATE_VERSION = 1;
/** Its fields take at most about 400 bytes. */
const MAX_CERTIFICATE_BYTES = 1_024;
const DOMAIN = 'potoroo/stream-certificate/v1';
const PEER_ID = /^[!-~]{1,128}$/;

/**
 * A statement, signed with a validator key, that a libp2p peer ID belongs to it. Every consensus stream opens with one.
 */
export interface StreamCertificate {
  networkId: string;
  /** The text form of the libp2p peer id. */
  peerId: string;
  /** The expiry time, in milliseconds since 1970. */
  expiresMs: number;
  /** The validator's, 32 bytes. */
  publicKey: Uint8Array;
  /** 64 bytes, over certificateSignBytes. */
  signature: Uint8Array;
}

const CERTIFICATE = defineFormat(StreamCertificateSchema, 'stream certificate', 'CERTIFICATE', MAX_CERTIFICATE_BYTES);

/** @throws CERTIFICATE_MALFORMED */
export function encodeCertificate(certificate: StreamCertificate): Uint8Array {
  checkForm(certificate);
  const { networkId, peerId, publicKey, signature } = certificate;
  const expiresMs = BigInt(certificate.expiresMs);
  return encodeCanonical(StreamCertificateSchema, {
    version: CERTIFICATE_VERSION,
    networkId,
    peerId,
    expiresMs,
    publicKey,
    signature,
  });
}

/** @throws CERTIFICATE_* */
export function decodeCertificate(bytes: Uint8Array): StreamCertificate {
  const { version, networkId, peerId, expiresMs, publicKey, signature } = decodeCanonical(CERTIFICATE, bytes);
  check(version === CERTIFICATE_VERSION, 'CERTIFICATE_VERSION_UNSUPPORTED', 'this node supports only version 1', {
    version,
  });
  const certificate = { networkId, peerId, expiresMs: Number(expiresMs), publicKey, signature };
  checkForm(certificate);
  return certificate;
}

/** What the validator signs. */
export function certificateSignBytes(certificate: Omit<StreamCertificate, 'signature'>): Uint8Array {
  const { networkId, peerId, publicKey } = certificate;
  const expiresMs = BigInt(certificate.expiresMs);
  return encodeCanonical(StreamCertificateSignBytesSchema, {
    domain: DOMAIN,
    version: CERTIFICATE_VERSION,
    networkId,
    peerId,
    expiresMs,
    publicKey,
  });
}

/**
 * Verifies a certificate that `peerId` presented.
 * @returns the signer's 20-byte address; the chain's state says whether it is a validator
 * @throws CERTIFICATE_*
 */
export function verifyCertificate(
  bytes: Uint8Array,
  expected: { networkId: string; peerId: string; nowMs: number },
): Uint8Array {
  const certificate = decodeCertificate(bytes);
  const { networkId, peerId, expiresMs, publicKey, signature } = certificate;
  check(networkId === expected.networkId, 'CERTIFICATE_WRONG_NETWORK', 'the peer belongs to another network', {
    theirs: networkId,
    ours: expected.networkId,
  });
  check(peerId === expected.peerId, 'CERTIFICATE_WRONG_PEER', 'the certificate is for another peer', {
    peer_id: peerId,
  });
  const { nowMs } = expected;
  check(expiresMs > nowMs, 'CERTIFICATE_EXPIRED', 'the certificate has expired; compare the clocks', {
    expires_ms: expiresMs,
    now_ms: nowMs,
  });
  const signed = certificateSignBytes(certificate);
  check(verify(publicKey, signed, signature), 'CERTIFICATE_SIGNATURE_INVALID', 'the signature is invalid');
  return addressOf(publicKey);
}

function checkForm({ networkId, peerId, expiresMs, publicKey, signature }: StreamCertificate): void {
  ensure(NETWORK_ID.test(networkId), 'CERTIFICATE', 'network_id', 'must be 1 to 64 printable ASCII characters');
  ensure(PEER_ID.test(peerId), 'CERTIFICATE', 'peer_id', 'must be 1 to 128 printable ASCII characters');
  const isTime = Number.isSafeInteger(expiresMs) && expiresMs >= 0;
  ensure(isTime, 'CERTIFICATE', 'expires_ms', 'must be whole milliseconds since 1970');
  ensure(publicKey.length === PUBLIC_KEY_BYTES, 'CERTIFICATE', 'public_key', 'must be 32 bytes');
  ensure(signature.length === SIGNATURE_BYTES, 'CERTIFICATE', 'signature', 'must be 64 bytes');
}
