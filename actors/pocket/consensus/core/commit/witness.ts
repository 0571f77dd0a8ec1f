import { decodeQc, type QuorumCertificate } from '#chain/consensus/consensus.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import type { DecidedBlock } from '../effect.ts';
import type { State } from '../state.ts';

/**
 * Rule S5. The certificates of a commit that the signer must see, in this order:
 * - the newest with a vote by its key. If its record has that vote, older ones are below its position anyway.
 * - the last one, from which a new record takes the height of the chain.
 *
 * A validator that has signed in the deciding view shows none. Its record has reached this height, and the signer
 * checks the commit QC when it signs its first message of the next height.
 * @param blocks the committed blocks, oldest first
 */
export function certificatesToWitness(s: State, blocks: readonly DecidedBlock[]): Uint8Array[] {
  const [first, last] = [blocks[0], blocks.at(-1)?.certified];
  if (!first || !last) return [];
  const hasSigned =
    s.view.round === last.qc.round && [...s.view.ownMessages.values()].some((message) => message !== null);
  if (blocks.length === 1 && hasSigned) return [];
  const hasOwnVote = ({ signatures }: QuorumCertificate) =>
    signatures.some(({ address }) => equalBytes(address, s.settings.self));
  if (hasOwnVote(last.qc)) return [last.bytes];
  // A header has its parent's certificate with the late votes, which the one that decided the parent may lack.
  const voted = blocks.findLast(
    ({ header }) => header.quorumCertificate.length > 0 && hasOwnVote(decodeQc(header.quorumCertificate)),
  );
  return voted ? [voted.header.quorumCertificate, last.bytes] : [last.bytes];
}
