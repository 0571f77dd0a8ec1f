import type { Logger } from 'pino';
import type { Clock } from '../../../../runtime/clock.ts';
import type { Random } from '../../../../runtime/random.ts';
import type { Accounts } from '../accounts/accounts.ts';
import type { Admission } from '../admission.ts';
import type { Settings } from '../core/settings.ts';
import type { BatchSender } from '../io/batch-sender.ts';
import type { GatewayMetrics } from '../metrics.ts';
import type { Relayer } from '../relayer.ts';
import type { RoutePicker } from '../route-picker.ts';

/** The parts of the gateway that all WebSocket clients share. */
export interface SocketParts {
  readonly settings: Settings;
  readonly accounts: Accounts;
  readonly admission: Admission;
  readonly picker: RoutePicker;
  readonly relayer: Pick<Relayer, 'relay'>;
  readonly sender: Pick<BatchSender, 'openSocket'>;
  readonly metrics: GatewayMetrics;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}
