import * as z from 'zod';
import type { UpgradeV2 } from '#chain/activation/activation.ts';
import { EARLY_BLOCKS } from '#chain/consensus/early-blocks.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';

/** The `consensus` section of the node configuration. Block intervals are set in the genesis file, not here. */
export const consensusConfigSchema = z.strictObject({
  manual: z
    .boolean()
    .default(false)
    .describe('Start a view only when it is triggered, for debugging. Each trigger commits one block'),
  early_blocks: z
    .boolean()
    .default(true)
    .describe(
      `As a leader, propose waiting transactions at once if the chain has been idle, for up to ${EARLY_BLOCKS} blocks in a row. The mean block rate keeps its limit. With false, a leader always waits for \`block_interval_ms\``,
    ),
  timeout_ms: z
    .int()
    .min(100)
    .max(600_000)
    .default(2_000)
    .describe('Minimum timeout of round 0, not counting the block interval. Each later round is 50% longer'),
  timeout_cap_ms: z.int().min(100).max(3_600_000).default(60_000).describe('Maximum timeout of a round'),
  resend_ms: z
    .int()
    .min(50)
    .max(60_000)
    .default(500)
    .describe('How long a validator waits without progress before it resends its last message'),
  max_clock_drift_ms: z
    .int()
    .min(0)
    .max(600_000)
    .default(5_000)
    .describe('How far the timestamp of a proposed block may be ahead of the local clock'),
  journal_file: z
    .string()
    .default('')
    .describe(
      'Path of the write-ahead journal that lets consensus resume the current height after a restart. Empty disables the journal',
    ),
  journal_max_mb: z
    .int()
    .min(1)
    .max(1_024)
    .default(64)
    .describe(
      'Maximum size of the journal. A height that needs more is not journaled, and a restart during it costs a round',
    ),
  snapshot_threshold_blocks: z
    .int()
    .min(0)
    .max(1_000_000_000)
    .default(2_000)
    .describe(
      'A node that is more than this many blocks behind syncs from a snapshot, if a peer has one, and then fetches the later blocks. With 0, a snapshot is used only if no peer serves the missing blocks. An archive that has blocks never uses one',
    ),
});
type ConsensusConfig = z.infer<typeof consensusConfigSchema>;

/** The startup configuration of the actor. */
export interface ConsensusStart {
  /** Paths in it are absolute. */
  consensus: ConsensusConfig;
  genesis: Genesis;
  upgradeV2?: UpgradeV2 | undefined;
  /** The last block that this node commits. */
  haltHeight?: number | undefined;
  /** The software version. A journal is replayed only by the version that wrote it. */
  version: string;
}
