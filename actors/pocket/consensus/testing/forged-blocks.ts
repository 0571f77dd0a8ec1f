import { blockHash, decodeBlock, encodeBlock } from '#chain/blocks/block.ts';
import { decodeQc, encodeQc } from '#chain/consensus/consensus.ts';
import type { SyncedBlock } from '#chain/sync/sync.ts';

/**
 * Forges future blocks, modelled on a real one. They cannot be refuted until their height is reached, because their
 * validators may have joined by then.
 */
export function forgeBlocks(like: SyncedBlock, from: bigint, count: number): SyncedBlock[] {
  const { header, transactions } = decodeBlock(like.block);
  const qc = decodeQc(like.commitQc);
  return Array.from({ length: count }, (_, index) => {
    const made = { ...header, height: from + BigInt(index), valSetHash: new Uint8Array(32).fill(9) };
    const commitQc = encodeQc({ ...qc, height: made.height, blockHash: blockHash(made) });
    return { block: encodeBlock({ header: made, transactions }), commitQc };
  });
}
