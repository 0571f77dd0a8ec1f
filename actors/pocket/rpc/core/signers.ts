import type { BlockSummary } from '#api/routes/blocks.ts';
import type { HeaderCertificates } from '#chain/blocks/header-certificates.ts';
import { presentValidators } from '#chain/blocks/late-votes.ts';
import { decodeQc } from '#chain/consensus/consensus.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Serializable } from './json.ts';

/**
 * Who signed a block, and who missed it. A node commits with the first quorum that it sees, so its own certificate
 * omits late votes. The chain counts missed blocks by the fuller certificate and the late votes in the next header,
 * which is the same on every node.
 * @param commitQc this node's certificate; null for genesis, which nobody signs
 * @param next header of the next block; undefined until that block is committed
 * @param validators hex addresses of the validator set at the block's height
 */
export function summarizeSigners(
  commitQc: Uint8Array | null,
  next: HeaderCertificates | undefined,
  validators: readonly string[],
): Pick<Serializable<BlockSummary>, 'round' | 'signers' | 'missed'> {
  if (commitQc === null) return { round: 0, signers: [], missed: [] };
  const own = decodeQc(commitQc);
  const isFinal = next !== undefined && next.quorumCertificate.length > 0;
  const signed = isFinal ? presentValidators(next) : new Set(own.signatures.map(({ address }) => toHex(address)));
  const signers = [...signed].sort();
  return { round: own.round, signers, missed: isFinal ? validators.filter((address) => !signed.has(address)) : null };
}
