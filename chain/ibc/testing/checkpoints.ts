import { sign } from '#wasm/ed25519/ed25519.ts';
import { encodeHeader, type Header } from '../../blocks/block.ts';
import { STEP_COMMIT } from '../../consensus/consensus.ts';
import { validatorSet } from '../../consensus/validators.ts';
import { TEST_NETWORK, type TestValidator, testHeaderQc } from '../../testing/fixtures.ts';
import { type Checkpoint, checkpointOf, checkpointSet } from '../checkpoint.ts';
import { type CheckpointVote, checkpointSignBytes, type VoteContent } from '../checkpoint-vote.ts';

export function testCheckpoint(header: Header, set: readonly TestValidator[], next = set): Checkpoint {
  return checkpointOf(header, checkpointSet(validatorSet(set)), checkpointSet(validatorSet(next)));
}

export function testVote(
  { address, seed }: Pick<TestValidator, 'address' | 'seed'>,
  content: VoteContent,
  networkId = TEST_NETWORK,
): CheckpointVote {
  return { ...content, address, signature: sign(seed, checkpointSignBytes(networkId, content)) };
}

/** A header with the QC of these signers, as a node shows it to its signer. */
export function shownHeader(
  header: Header,
  signers: readonly TestValidator[],
  next: readonly TestValidator[] = [],
  step = STEP_COMMIT,
) {
  const validators = next.map(({ address, publicKey, power }) => ({ address, publicKey, power }));
  return { header: encodeHeader(header), commitQc: testHeaderQc(header, signers, step), validators };
}
