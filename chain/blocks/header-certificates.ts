import { decodeCanonical, defineFormat, encodeCanonical } from '../encoding/canonical.ts';
import { nullIfInvalid } from '../encoding/invalid-data.ts';
import { MAX_QC_BYTES } from '../encoding/sizes.ts';
import { HeaderCertificatesSchema } from '../gen/block_pb.ts';

/**
 * Late votes share header field 6 with the parent's QC. Light clients and remote signers reject a header with an
 * unknown field, but they only hash this one, so those that predate late votes still verify every header.
 */

export interface HeaderCertificates {
  /** Canonical commit QC of the parent; empty at height 1, whose parent is genesis. */
  quorumCertificate: Uint8Array;
  /** COMMIT votes for the grandparent (late-votes.ts). Absent if there are none. */
  lateVotes?: Uint8Array;
}

const CERTIFICATES = defineFormat(HeaderCertificatesSchema, 'certificates of a header', 'HEADER', MAX_QC_BYTES);
/** The tag of `late_votes`. A QC begins with the tag of its height. */
const LATE_VOTES_TAG = 0x42;

export function joinCertificates({ quorumCertificate: commitQc, lateVotes }: HeaderCertificates): Uint8Array {
  return lateVotes ? encodeCanonical(HeaderCertificatesSchema, { lateVotes, commitQc }) : commitQc;
}

/** The inverse of `joinCertificates`. Any other bytes are taken as the QC, and fail when that is decoded. */
export function splitCertificates(bytes: Uint8Array): HeaderCertificates {
  const wire = bytes[0] === LATE_VOTES_TAG ? nullIfInvalid(() => decodeCanonical(CERTIFICATES, bytes)) : null;
  if (wire === null || wire.commitQc.length === 0) return { quorumCertificate: bytes };
  return { quorumCertificate: wire.commitQc, lateVotes: wire.lateVotes };
}
