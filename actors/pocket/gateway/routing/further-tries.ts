import { isObject } from '#actors/pocket/relay/wire/json-text.ts';
import { BACKEND_ERRORS, METHOD_NOT_FOUND } from '../core/rpc/error-kind.ts';
import { isExactRead } from '../core/rpc/methods.ts';
import { stateOf } from '../core/selection.ts';
import type { Delivery } from '../delivery.ts';
import type { Backend, Seat } from '../route-picker.ts';
import { topicOf } from './topic.ts';

/** The exceptions to the usual number of tries. */

const MAX_SEARCH_TRIES = 12;

/** An owner gets one try, unless its backend lacked old data or an index: it may also run an archive. */
export function hasTriedOwnerOf(delivery: Delivery, { address, owner }: Backend): boolean {
  for (const one of delivery.tried)
    if (one.address === address || (one.owner === owner && !hasLackedData(delivery, one))) return true;
  return false;
}

function hasLackedData({ open: [call], opaqueErrors }: Delivery, backend: Backend): boolean {
  const attempt = call?.attempts.findLast((one) => one.backend === backend);
  // A null without evidence is not checked for pruning.
  if (attempt?.rule === 'B5' && call?.seeksHistory) return true;
  const outcome = attempt?.reply.summary.outcome ?? opaqueErrors.find((one) => one.backend === backend)?.kind;
  return outcome === 'pruned' || outcome === 'unsupported' || attempt?.rule === 'Z3' || attempt?.rule === 'Z4';
}

/** True if two backends lack methods that only a pattern of the table matches, such as `getSlott`. */
export function isMisspelt(delivery: Delivery): boolean {
  const { isAnswered, calls } = delivery;
  return (
    isAnswered &&
    calls.every(({ call: { method }, attempts, isSettled }) => {
      if (isSettled) return true;
      const refusals = attempts.filter(({ reply }) => reply.summary.outcome === 'unsupported');
      return refusals.length > 1 && isOnlyMatched(method!, delivery);
    })
  );
}

/** True if the servicer has lacked such a method of this request before. */
export function mayBeMisspeltAt(delivery: Delivery, seat: Seat): boolean {
  const { methods } = seat.reputation;
  if (methods.size === 0) return false;
  return delivery.calls.some(
    ({ call }) =>
      isOnlyMatched(call.method!, delivery) &&
      methods.get(topicOf(delivery, seat, call))?.lastFailure === BACKEND_ERRORS.unsupported,
  );
}

function isOnlyMatched(method: string, { settings }: Delivery): boolean {
  return !isExactRead(method) && !settings.reads.has(method);
}

/**
 * True if the last backend lacks history or an index, and another is not known to. Few may have it. The method scores
 * remember each refusal, so a search is rare.
 */
export function mayFindHistory(delivery: Delivery, untried: readonly Seat[], nowMs: number): boolean {
  const { open, opaqueErrors, tried } = delivery;
  const [first] = open;
  const reply = first?.requirement.subject.kind === 'opaque' ? first.attempts.at(-1)?.reply : undefined;
  const [kind, error] = [reply?.summary.outcome ?? opaqueErrors.at(-1)?.kind, reply?.json.error];
  const lacksIndex = kind === 'unsupported' && !(isObject(error) && error.code === METHOD_NOT_FOUND);
  if (tried.length >= MAX_SEARCH_TRIES || !(kind === 'pruned' || lacksIndex)) return false;
  const topic = topicOf(delivery, tried[0]!, first?.call);
  return untried.some(
    (seat) => stateOf(seat, nowMs) === 'healthy' && seat.reputation.methods.get(topic)?.state(nowMs) !== 'failing',
  );
}

/** True if the first answer is an unknown error, and the caller has got a second opinion in its own way. */
export async function isErrorConfirmed({ call, calls, tried }: Delivery): Promise<boolean> {
  const first = tried.length === 1 ? calls[0]?.best : undefined;
  if (first?.verdict !== 'confirm' || first.reply.summary.outcome !== 'unknown') return false;
  return (await call.confirmError?.(first.backend.owner)) === true;
}
