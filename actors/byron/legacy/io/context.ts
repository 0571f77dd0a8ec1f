import type { Logger } from 'pino';
import type { StorageClient } from '#actors/byron/peering/storage-client.ts';
import type { Clock } from '#runtime/clock.ts';
import type { LegacyMetrics } from '../metrics.ts';

/** What the conversations with one peer need. */
export interface LegacyContext {
  readonly storage: Pick<StorageClient, 'ask' | 'incarnations'>;
  readonly clock: Clock;
  /** Names the peer in every line. */
  readonly log: Logger;
  readonly metrics: LegacyMetrics;
  readonly slotMs: number;
  readonly epochSlots: bigint;
  /** The hash of the network's first block. */
  readonly firstBlock: Uint8Array;
}
