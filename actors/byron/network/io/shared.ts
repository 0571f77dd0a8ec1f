import type { Clock } from '../../../../runtime/clock.ts';
import type { Random } from '../../../../runtime/random.ts';
import type { BodyClaims } from '../core/body-claims.ts';
import type { Changes } from '../core/changes.ts';
import type { KnownTransactions } from '../core/known-transactions.ts';
import type { Calendar } from '../core/state-answers.ts';
import type { NetworkMetrics } from '../metrics.ts';
import type { StorageLink } from './storage-link.ts';

/** The state shared by all connections. */
export interface Shared {
  readonly storage: StorageLink;
  readonly calendar: Calendar;
  readonly clock: Clock;
  readonly random: Random;
  readonly metrics: NetworkMetrics;
  readonly transactions: KnownTransactions;
  /** Block assignments, and a notifier for changes to them. */
  readonly claims: BodyClaims<object>;
  readonly claimed: Changes;
}
