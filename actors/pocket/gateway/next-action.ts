import type { Delivery } from './delivery.ts';
import { type Backend, isSeat } from './route-picker.ts';
import { hasTriedOwnerOf, isMisspelt, mayFindHistory } from './routing/further-tries.ts';
import { mayFindArchive } from './tracker/suitability.ts';
import type { TrackedCall } from './tracker/tracked-call.ts';

/**
 * Decides what a request does next. `Dispatcher` performs the action, and reports it to the `Delivery` as an event.
 *
 * Invariant: a request ends, because each round uses up a try, a skip, a session retry, a pass or the search for a stream.
 */

/** Tries per pass, including hedges. Each goes to another owner. As many backends may be probed in vain. */
const MAX_TRIES = 3;
/** The waits before further passes. If no backend has a block, one usually has it a moment later. */
const PASS_WAITS_MS = [100, 250, 650];
/** If every servicer rejects the session, the gateway's node or theirs may be about to catch up. */
const SESSION_RETRY_MS = 200;
const MAX_SESSION_RETRIES = 15;

type Calls = readonly TrackedCall[];

export type Wait =
  | { readonly type: 'wait'; readonly until: 'second-opinion' }
  | { readonly type: 'wait'; readonly until: 'session'; readonly delayMs: number }
  | { readonly type: 'wait'; readonly until: 'block'; readonly delayMs: number; readonly calls: Calls };

export type Action =
  /** One try at the servicer that the router picks. */
  | { readonly type: 'try' }
  /** A try, and a second one at another servicer if the first is late. */
  | { readonly type: 'hedge' }
  | Wait
  | { readonly type: 'wait'; readonly until: 'seats' }
  | { readonly type: 'fallback'; readonly to: 'url'; readonly calls: Calls }
  /** See `TrackedCall.lastResort`. */
  | { readonly type: 'fallback'; readonly to: 'last-resort'; readonly backend: Backend; readonly calls: Calls }
  /** Servicers that cannot stream may be tried too. */
  | { readonly type: 'fallback'; readonly to: 'post' }
  | { readonly type: 'done' };

const TRY: Action = { type: 'try' };
const HEDGE: Action = { type: 'hedge' };
const AWAIT_SEATS: Action = { type: 'wait', until: 'seats' };
const AWAIT_SECOND_OPINION: Action = { type: 'wait', until: 'second-opinion' };
const USE_POST: Action = { type: 'fallback', to: 'post' };
const DONE: Action = { type: 'done' };

export function next(delivery: Delivery, nowMs: number): Action {
  if (delivery.isFinished) return DONE;
  switch (delivery.stage) {
    case 'seated':
      return chooseTry(delivery, nowMs);
    case 'no-servicer':
      return recover(delivery, nowMs);
    case 'fallback-tried':
      return awaitBlock(delivery, delivery.fallbackCalls, nowMs);
    case 'tried':
      return delivery.isOver ? DONE : (findLastResort(delivery, nowMs) ?? AWAIT_SECOND_OPINION);
    case 'last-resort-tried':
      return delivery.isOver ? DONE : AWAIT_SECOND_OPINION;
    case 'unconfirmed':
      // The session may have changed meanwhile.
      return delivery.seats.length > 0 ? AWAIT_SEATS : chooseTry(delivery, nowMs);
    case 'ended':
      return DONE;
  }
}

function chooseTry(delivery: Delivery, nowMs: number): Action {
  if (!hasTriesLeft(delivery, nowMs)) return recover(delivery, nowMs);
  const { call, settings, isRead, triesInPass } = delivery;
  return isRead && settings.hedge && call.servicer === undefined && triesInPass + 1 < MAX_TRIES ? HEDGE : TRY;
}

function hasTriesLeft(delivery: Delivery, nowMs: number): boolean {
  const { servicersUntilMs, triesInPass, skipped, calls } = delivery;
  if (servicersUntilMs - nowMs < 1 || isMisspelt(delivery)) return false;
  if (skipped.length >= MAX_TRIES && calls.some(({ isLacking }) => isLacking)) return false;
  return triesInPass < MAX_TRIES || mayFindOldData(delivery, nowMs);
}

/** One archive among many pruned backends must be found. Each refusal is remembered, so this is rare. */
function mayFindOldData(delivery: Delivery, nowMs: number): boolean {
  const untried = delivery.seats.filter((one) => !hasTriedOwnerOf(delivery, one));
  return mayFindArchive(delivery.open, untried, nowMs) || mayFindHistory(delivery, untried, nowMs);
}

function findLastResort({ open, servicersUntilMs }: Delivery, nowMs: number): Action | undefined {
  const calls = open.filter(({ lastResort }) => lastResort !== undefined);
  if (calls.length === 0 || servicersUntilMs - nowMs < 1) return undefined;
  return { type: 'fallback', to: 'last-resort', backend: calls[0]!.lastResort!, calls };
}

/** No servicer is left to try. */
function recover(delivery: Delivery, nowMs: number): Action {
  const { withoutStreams, rejections, tried, sessionRetries, hasFallback, isAnswered } = delivery;
  // A stream that ends soon also works with POST.
  if (withoutStreams?.size) return USE_POST;
  const leftMs = delivery.servicersUntilMs - nowMs;
  if (rejections.size > 0 && tried.length === 0 && leftMs >= 1 && sessionRetries < MAX_SESSION_RETRIES)
    return { type: 'wait', until: 'session', delayMs: Math.min(SESSION_RETRY_MS, leftMs) };
  // An absence that has its evidence stands without the fallback URL, and without a wait.
  const calls = delivery.open.filter(({ best }) => best?.reply.summary.outcome !== 'absent');
  const wantsFallback = !isAnswered || calls.some(({ best }) => best?.verdict !== 'confirm');
  if (hasFallback && wantsFallback && tried.every(isSeat)) return { type: 'fallback', to: 'url', calls };
  return awaitBlock(delivery, calls, nowMs);
}

/** Waits for another pass, if one may help these calls. With some answer, or for a future block, they wait once. */
function awaitBlock({ pass, isOver, untilMs }: Delivery, calls: Calls, nowMs: number): Action {
  const delayMs = PASS_WAITS_MS[pass];
  if (isOver || delayMs === undefined || nowMs + 2 * delayMs > untilMs) return DONE;
  const lacking = calls.filter(({ isSettled, isLacking }) => isLacking && !isSettled);
  const mayHelp = lacking.some(({ best, requirement }) => pass === 0 || (best === undefined && !requirement.future));
  return mayHelp ? { type: 'wait', until: 'block', delayMs, calls } : DONE;
}
