import type { Logger } from 'pino';
import type { Clock } from '../../../runtime/clock.ts';
import type { Random } from '../../../runtime/random.ts';
import type { Settings } from './core/settings.ts';
import type { GatewayMetrics } from './metrics.ts';
import type { Decision } from './tracker/core/rules.ts';

/** What every component of a running gateway receives. */
export interface CommonOptions {
  readonly settings: Settings;
  readonly metrics: GatewayMetrics;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** Called for each verified answer. The simulator counts and traces the rules with it. */
  readonly onDecision?: ((decision: Decision) => void) | undefined;
}
