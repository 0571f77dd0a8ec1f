import type { ChangeNotifier } from '#actors/byron/peering/change-notifier.ts';
import type { StorageClient } from '#actors/byron/peering/storage-client.ts';
import type { Traces } from '#actors/byron/traces.ts';
import type { Clock } from '#runtime/clock.ts';
import type { Random } from '#runtime/random.ts';
import type { InFlightBlocks } from '../core/in-flight-blocks.ts';
import type { KnownTransactions } from '../core/known-transactions.ts';
import type { PeerEncodings } from '../core/peer-encodings.ts';
import type { SlotConfig } from '../core/state-queries.ts';
import type { NetworkMetrics } from '../metrics.ts';

/** The state shared by all connections. */
export interface NetworkContext {
  readonly storage: StorageClient;
  readonly calendar: SlotConfig;
  readonly clock: Clock;
  readonly random: Random;
  readonly metrics: NetworkMetrics;
  readonly transactions: KnownTransactions;
  readonly encodings: PeerEncodings;
  readonly traces: Traces;
  /** Block assignments, and a notifier for changes to them. */
  readonly claims: InFlightBlocks<object>;
  readonly claimed: ChangeNotifier;
}
