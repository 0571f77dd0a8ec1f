import { CodedError } from '#runtime/errors.ts';
import { decodeQc, type QuorumCertificate, STEP_COMMIT, verifyVotes } from '../consensus/consensus.ts';
import type { ValidatorSet } from '../consensus/validators.ts';
import { equalBytes, toHex } from '../encoding/hex.ts';
import { isInvalidData } from '../encoding/invalid-data.ts';
import type { Header } from './block.ts';
import type { HeaderCertificates } from './header-certificates.ts';

/**
 * Late votes: from protocol version 4, a header may carry COMMIT votes for its grandparent from validators that are not
 * in its QC. They prove that a distant validator is present, and decide nothing.
 */

/** The hex addresses of the validators that a header proves present. Nothing is verified. @throws QC_* */
export function presentValidators({ quorumCertificate, lateVotes }: HeaderCertificates): Set<string> {
  const certificates = lateVotes ? [quorumCertificate, lateVotes] : [quorumCertificate];
  return new Set(certificates.flatMap((bytes) => signersOf(decodeQc(bytes))));
}

/**
 * Verifies a header's late votes, if it has any. It needs only the parent's header and set, which a snapshot contains.
 * @param voters the validator set of the parent
 * @param verify verifies the signatures; only simulations replace it
 * @throws HEADER_INVALID
 */
export function verifyLateVotes(
  header: Header,
  parent: Pick<Header, 'parentHash'>,
  voters: ValidatorSet,
  verify: typeof verifyVotes = verifyVotes,
): void {
  if (header.lateVotes === undefined) return;
  try {
    const votes = decodeQc(header.lateVotes);
    const isForGrandparent = votes.height === header.height - 2n && equalBytes(votes.blockHash, parent.parentHash);
    if (!isForGrandparent || votes.step !== STEP_COMMIT) throw invalid('they are not COMMIT votes for the grandparent');
    // Each validator appears once, so a header is hardly larger than with a full QC.
    const certified = new Set(signersOf(decodeQc(header.quorumCertificate)));
    if (signersOf(votes).some((address) => certified.has(address)))
      throw invalid("a signer is also in the parent's QC");
    verify(votes, voters, header.networkId);
  } catch (error) {
    throw isInvalidData(error) && error.code.startsWith('QC_') ? invalid(error.message) : error;
  }
}

function signersOf({ signatures }: QuorumCertificate): string[] {
  return signatures.map(({ address }) => toHex(address));
}

function invalid(reason: string): CodedError {
  return new CodedError('HEADER_INVALID', `header: the late votes are invalid: ${reason}`, { field: 'late_votes' });
}
