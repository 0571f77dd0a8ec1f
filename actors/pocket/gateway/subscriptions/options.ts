import type { Logger } from 'pino';
import type { Clock } from '../../../../runtime/clock.ts';
import type { Random } from '../../../../runtime/random.ts';
import type { Accounts } from '../accounts/accounts.ts';
import type { Admission } from '../admission.ts';
import type { Settings } from '../core/settings.ts';
import type { BatchSender } from '../io/batch-sender.ts';
import type { GatewayMetrics } from '../metrics.ts';
import type { CallHandler } from '../relay-call.ts';
import type { RoutePicker } from '../route-picker.ts';
import type { Probes } from '../tracker/probes.ts';

/** The components that all WebSocket clients share. */
export interface SocketOptions {
  readonly settings: Settings;
  readonly accounts: Accounts;
  readonly admission: Admission;
  readonly picker: RoutePicker;
  readonly handler: CallHandler;
  readonly probes: Probes;
  readonly sender: Pick<BatchSender, 'openSocket'>;
  readonly metrics: GatewayMetrics;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}
