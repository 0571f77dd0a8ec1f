import type { GatewayStart } from './config.ts';
import type { OwnUrls } from './own-urls/own-urls.ts';
import type { ReadinessOptions } from './readiness.ts';
import type { RoutePicker, RoutePickerOptions } from './route-picker.ts';
import type { Sender } from './transport/types.ts';

/** Where a gateway's answers come from: the servicers of a chain, or the operator's own URLs. */
export interface Supply
  extends Pick<RoutePickerOptions, 'sessions' | 'keys'>,
    Pick<ReadinessOptions, 'chain' | 'stakes'> {
  readonly sender: Sender;
  readonly ownUrls?: OwnUrls;
  /** Does the part of `configure` that can fail, before the settings are replaced. @throws BACKEND_CA_UNREADABLE */
  prepare?(start: GatewayStart): void;
  /** Call this before the first request, and whenever the settings were replaced. */
  configure(picker: RoutePicker, start: GatewayStart): void;
  /** Call this once the gateway listens. Resolves when there is something to report. */
  start(): Promise<void>;
  /** Ends all calls, streams and sockets at once. */
  stop(): Promise<void>;
}
