import { decodeHeader } from '#chain/blocks/block.ts';
import { verifyCommitted } from '#chain/blocks/light-client.ts';
import { validatorSetHash } from '#chain/consensus/validators.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { type Checkpoint, checkpointOf, checkpointSet } from '#chain/ibc/checkpoint.ts';
import type { ShownHeader } from '../protocol.ts';
import { nextSet, type Voters, votersOf } from './voters.ts';

/**
 * The checkpoint rule: the signer builds the checkpoint itself, and only from a header that its own verified set has
 * committed.
 * @throws LIGHT_*, QC_*, HEADER_*, VALIDATORS_INVALID, SIGNER_VOTERS_*
 */
export function decidedCheckpoint(voters: Voters, networkId: string, shown: ShownHeader): Checkpoint {
  const header = decodeHeader(shown.header);
  const set = votersOf(voters, header.height);
  verifyCommitted({ networkId, validatorsHash: validatorSetHash(set) }, header, shown.commitQc, set);
  const next = equalBytes(header.valSetHash, header.nextValSetHash) ? set : nextSet(header, shown.validators);
  return checkpointOf(header, checkpointSet(set), checkpointSet(next));
}
