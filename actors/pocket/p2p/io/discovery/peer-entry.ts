import { PeerRecord, RecordEnvelope } from '@libp2p/peer-record';
import { decodeCertificate, verifyCertificate } from '#chain/consensus/certificate.ts';
import { CodedError } from '#runtime/errors.ts';
import type { PeerEntry } from '../../core/peer-book.ts';

/** About twice the size of a record with a dozen addresses. */
export const MAX_RECORD_BYTES = 2_048;

/**
 * Verifies the signatures of a record and a certificate, and that both name the same peer. This does not prove that the
 * peer uses that certificate: see PeerEntry. An expired certificate is accepted, because it still tells whose node this
 * was.
 * @throws LIST_MALFORMED, CERTIFICATE_*, or libp2p's error for a malformed record
 */
export async function openEntry(record: Uint8Array, certificate: Uint8Array, networkId: string): Promise<PeerEntry> {
  if (record.length > MAX_RECORD_BYTES) throw new CodedError('LIST_MALFORMED', 'the peer record is too long');
  const envelope = await RecordEnvelope.openAndCertify(record, PeerRecord.DOMAIN);
  const { peerId, multiaddrs, seqNumber } = PeerRecord.createFromProtobuf(envelope.payload);
  if (!peerId.toCID().equals(envelope.publicKey.toCID())) {
    throw new CodedError('LIST_MALFORMED', 'the peer record is signed by another peer');
  }
  const text = peerId.toString();
  const address = verifyCertificate(certificate, { networkId, peerId: text, nowMs: 0 });
  return {
    peerId: text,
    record: Uint8Array.from(record),
    seq: seqNumber,
    certificate: Uint8Array.from(certificate),
    expiresMs: decodeCertificate(certificate).expiresMs,
    address: Buffer.from(address).toString('hex'),
    multiaddrs,
  };
}
