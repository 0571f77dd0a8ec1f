import { type ConsensusMessage, STEP_COMMIT } from '#chain/consensus/consensus.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { addBlock } from '../commit/blocks.ts';
import { decide } from '../commit/decide.ts';
import type { VerifiedQc } from '../rules.ts';
import type { State } from '../state.ts';
import { verifyCertificate } from '../voting/certificates.ts';

/**
 * The blocks that the network decides while a validator catches up. A fetch can take longer than a block, and a sentry
 * is itself behind the validators, so fetching alone may never reach the tip. The validator therefore keeps the
 * proposals and commit QCs that it receives meanwhile, and needs to fetch only the blocks before them.
 */

/** Eight seconds of fast blocks, which covers a few polls and fetches. */
const MAX_HEIGHTS = 16;
/** As much as the window of fetched blocks. */
const MAX_BYTES = 32_000_000;

/**
 * Rule C4. Keeps the block of a proposal, unverified. Beyond the limits, old ones go first, then the busiest author's.
 */
export function keepLiveBlock(s: State, { address, height, block, blockHash }: ConsensusMessage) {
  if (!s.catchup || !block || !blockHash || height < s.height || block.length > s.settings.maxBlockBytes) return;
  const { blocks, target } = s.catchup;
  const author = toHex(address);
  if (blocks.some((one) => one.author === author && equalBytes(one.hash, blockHash))) return;
  blocks.push({ author, height, hash: blockHash, bytes: block });
  while (blocks.length > MAX_HEIGHTS || blocks.reduce((sum, { bytes }) => sum + bytes.length, 0) > MAX_BYTES) {
    const counts = blocks.map((one) => blocks.filter((other) => other.author === one.author).length);
    const outdated = blocks.findIndex((one) => one.height <= target - BigInt(MAX_HEIGHTS / 2));
    blocks.splice(outdated >= 0 ? outdated : counts.indexOf(Math.max(...counts)), 1);
  }
}

/** Keeps the commit QCs of the latest heights. */
export function keepLiveCertificate({ catchup }: State, { qc, bytes }: VerifiedQc) {
  if (!catchup || qc.step !== STEP_COMMIT) return;
  const { commitQcs, target } = catchup;
  commitQcs.set(qc.height, bytes);
  for (const height of commitQcs.keys()) if (height <= target - BigInt(MAX_HEIGHTS)) commitQcs.delete(height);
}

/**
 * Rule C4. Decides the current height if a block and its commit QC were kept, and makes the kept blocks of it known.
 */
export function applyLiveBlocks(s: State) {
  const { catchup, height } = s;
  if (!catchup) return;
  const blocks = catchup.blocks.filter((one) => one.height === height);
  catchup.blocks = catchup.blocks.filter((one) => one.height > height);
  const bytes = blocks.length > 0 && !s.decided && catchup.commitQcs.get(height);
  // It was verified against the validators of an earlier height, who need not be those that decide this one.
  const certified = bytes && verifyCertificate(s, bytes);
  // The decision comes first, because it protects its block from eviction.
  if (certified) decide(s, certified);
  for (const one of blocks) addBlock(s, one.bytes, one.hash, false);
}
