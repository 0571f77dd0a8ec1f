import type { Accounts } from '../accounts/accounts.ts';
import type { Admission } from '../admission.ts';
import type { CommonOptions } from '../options.ts';
import type { CallHandler } from '../relay-call.ts';
import type { RoutePicker } from '../route-picker.ts';
import type { Heads } from '../tracker/heads.ts';
import type { Probes } from '../tracker/probes.ts';
import type { Sender } from '../transport/types.ts';

/** The components that all WebSocket clients share. */
export interface SocketOptions extends CommonOptions {
  readonly accounts: Accounts;
  readonly admission: Admission;
  readonly picker: RoutePicker;
  readonly handler: CallHandler;
  readonly probes: Probes;
  readonly heads: Heads;
  readonly sender: Pick<Sender, 'openSocket'>;
}
