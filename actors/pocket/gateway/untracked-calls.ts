import { isRead } from './core/read-calls.ts';
import { withCalls } from './core/rpc/rpc-exchange.ts';
import type { Delivery } from './delivery.ts';
import type { ChainTracker } from './tracker/core/chain-tracker.ts';
import { toRequirement } from './tracker/core/requirement.ts';
import { TrackedCall } from './tracker/tracked-call.ts';

/** The probes of `chain_id` and `sync_check` report to the tracker even without `track_chain`. */
export function isTracked({ settings, call }: Delivery): boolean {
  return settings.track_chain || (call.isProbe === true && !call.isTrial);
}

/** The calls that expect a response. Every read is opaque: it requires no block, and is sent as it was written. */
export function listUntrackedCalls(delivery: Delivery, tracker: ChainTracker | undefined): TrackedCall[] {
  const { settings } = delivery;
  const { request, isClientsChoice } = delivery.call;
  if (tracker === undefined || isClientsChoice || request.rpc.form !== 'json-rpc') return [];
  return request.rpc.calls
    .filter(({ id }) => id !== undefined)
    .map((one) => {
      const kind = delivery.isRead || isRead(withCalls(request, [one]), settings.reads) ? 'opaque' : 'write';
      return new TrackedCall(one, toRequirement({ kind }, tracker, settings), undefined);
    });
}
