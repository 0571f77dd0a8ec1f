import * as z from 'zod';
import type { Schedule } from '#chain/activation/activation.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import type { JournalSettings } from './journal/journal.ts';

/** Section `utility` of the node's configuration. */
export const utilityConfigSchema = z.strictObject({
  max_transactions: z
    .int()
    .min(1)
    .max(1_000_000)
    .default(50_000)
    .describe(
      'Maximum weight of the mempool, where a transfer weighs 1. The last tenth is for accounts with nothing pending',
    ),
  max_bytes: z
    .int()
    .min(16_384)
    .max(1_073_741_824)
    .default(67_108_864)
    .describe(
      'Maximum total size of the transactions in the mempool. Memory use is about three times this for transfers, and eight times for other messages',
    ),
  max_per_sender: z
    .int()
    .min(1)
    .max(1_000_000)
    .default(10_000)
    .describe('Maximum weight of the pending transactions per account, so that one account cannot fill the mempool'),
  max_proposed_transactions: z
    .int()
    .min(1)
    .max(10_000)
    .default(10_000)
    .describe(
      'The budget of weight for a block that this node proposes. Proofs and one heavy transaction can exceed it. Smaller blocks make rounds shorter',
    ),
  verify_threads: z
    .int()
    .min(0)
    .max(64)
    .optional()
    .describe(
      'Worker threads for hashing and verifying large batches of transactions; 0 disables them. Default: the number of cores minus 4, up to 8, and at most one for each 128 MiB of memory and for each 22 GB of address space above 128 GB. A thread starts when a batch needs it, and ends after 30 idle seconds',
    ),
});

type UtilityConfig = z.infer<typeof utilityConfigSchema>;

/** The startup configuration of the actor. */
export interface UtilityStart extends Schedule, JournalSettings {
  utility: UtilityConfig;
  genesis: Genesis;
}
