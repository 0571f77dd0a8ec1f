import type { RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { mayReadPending } from './core/affinity/request-traits.ts';
import { isFilterMethod } from './filters/filter-methods.ts';
import type { RelayCall } from './relay-call.ts';
import { findSubject, isOnChain } from './tracker/core/requirement.ts';

/**
 * The value of the `relay-guarantees` header, or undefined if every answer is checked against the chain.
 * @param isTracked true if the service has `track_chain`, and its tracker has heights
 */
export function describeGuarantees(
  { request, isClientsChoice }: RelayCall,
  isTracked: boolean,
): 'none' | 'partial' | undefined {
  const { method, path, rpc } = request;
  if (isClientsChoice || !isTracked || method !== 'POST') return 'none';
  const checked = rpc.calls.filter((call) => isChecked(call, path)).length;
  if (checked === 0) return 'none';
  return checked < rpc.calls.length ? 'partial' : undefined;
}

function isChecked(call: RpcCall, path: string): boolean {
  if (call.isAmbiguous) return false;
  const subject = findSubject(call, path);
  if (subject.kind === 'opaque') return isFilterMethod(call.method);
  return subject.kind === 'constant' || isOnChain(subject) || mayReadPending(call);
}
