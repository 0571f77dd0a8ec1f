import type { CodedError } from '#runtime/errors.ts';
import { exponentialDelayMs } from '#runtime/util/backoff.ts';
import { isBusy, isOutage, isProxyOutage, isTimeout } from '../errors.ts';

/**
 * Decides where and when one request is sent again, and which response is its result. `Connection` performs the actions.
 * `Url` identifies a URL, and `Outcome` is the response or error of one try. This file looks into neither.
 *
 * Invariant: a request ends, because each try either ends it or uses up one of the tries of at most MAX_URLS URLs.
 * Invariant: a response that the caller has ruled out is never the result. One that is only second best is the result
 * only after every URL was given up.
 */

/** The first retry is immediate, unless the node is busy. The pause before each later one doubles, from this. */
const FIRST_PAUSE_MS = 200;
/** A node that is behind responds at once and is not overloaded, so such tries are more and closer together. */
const MISROUTED_TRIES_FACTOR = 3;
const MISROUTED_PAUSE_MS = 100;
/** A URL whose Retry-After is longer is given up. */
export const MAX_PAUSE_MS = 10_000;
/** One more try reaches another node behind a load balancer. */
const MAX_TIMEOUTS = 2;
/** A client has at most this many URLs at once, and a request tries no more, even if a function keeps giving new ones. */
export const MAX_URLS = 32;
const NEVER = Number.POSITIVE_INFINITY;

/** Behind a load balancer, the same URL may lead to a better node. */
const MISROUTED_CODES = ['NODE_BEHIND', 'NODE_WRONG_NETWORK'];
/** Errors that describe the node rather than the request, so that another URL is worth a try. */
const LOCAL_CODES = ['NODE_ANSWER', 'ROUTE_NOT_FOUND', 'HEIGHT_PRUNED', 'PROOF_PRUNED', 'NOT_READY', 'INTERNAL_ERROR'];

/** The failed tries at one URL. */
interface Tries {
  readonly failures: number;
  readonly misrouted: number;
  readonly timeouts: number;
  /** When the URL may be tried again, or NEVER. */
  readonly dueMs: number;
}

const UNTRIED: Tries = { failures: 0, misrouted: 0, timeouts: 0, dueMs: 0 };

export interface State<Url, Outcome> {
  /** The retries for each URL. */
  readonly retries: number;
  readonly isSingleTry: boolean;
  readonly tries: ReadonlyMap<Url, Tries>;
  /** True if the last node was objected to. A TCP balancer would keep the connection on that node. */
  readonly isLeaving: boolean;
  /** The candidates for the result, best first. This is the first response that said that its node lacks the data. */
  readonly missing?: Outcome;
  /** The latest response of a node that is behind. */
  readonly fallback?: Outcome;
  readonly failure?: CodedError;
}

/** What one try has shown. */
export type Verdict =
  | { readonly kind: 'served' }
  /** The node lacks the data, which another may have. */
  | { readonly kind: 'missing' }
  | { readonly kind: 'failed'; readonly error: CodedError }
  /** The node is behind or on another network. If `isUsable`, its response is still better than none. */
  | { readonly kind: 'objected'; readonly error: CodedError; readonly isUsable: boolean };

interface Tried<Url, Outcome> {
  readonly type: 'tried';
  readonly url: Url;
  readonly outcome: Outcome;
  readonly verdict: Verdict;
  /** True if the URL has ever responded to this client. */
  readonly hasResponded: boolean;
  /** 0 without the header. */
  readonly retryAfterMs: number;
  /** A random number in [0, 1). */
  readonly fraction: number;
  readonly nowMs: number;
}

export type Observation<Url, Outcome> =
  /** The current URLs, best first. */
  { readonly type: 'ranked'; readonly urls: readonly Url[]; readonly nowMs: number } | Tried<Url, Outcome>;

type Action<Url, Outcome> =
  | { readonly type: 'rank' }
  | { readonly type: 'try'; readonly url: Url; readonly pauseMs: number }
  /** `adopt` also makes the client follow that node's chain. */
  | { readonly type: 'return' | 'adopt'; readonly outcome: Outcome }
  | { readonly type: 'throw'; readonly error: CodedError };

export interface Step<Url, Outcome> {
  readonly state: State<Url, Outcome>;
  readonly action: Action<Url, Outcome>;
  /** A URL that later requests should try last. */
  readonly avoided?: Url | undefined;
}

export function begin<Url, Outcome>(retries: number, isSingleTry: boolean): Step<Url, Outcome> {
  return { state: { retries, isSingleTry, tries: new Map(), isLeaving: false }, action: { type: 'rank' } };
}

export function decide<Url, Outcome>(
  state: State<Url, Outcome>,
  observation: Observation<Url, Outcome>,
): Step<Url, Outcome> {
  if (observation.type === 'ranked') return { state, action: choose(state, observation.urls, observation.nowMs) };
  const { url, outcome, verdict } = observation;
  if (verdict.kind === 'missing') {
    // Each other URL gets one try, so a dead one delays this result little.
    const tries = new Map(state.tries).set(url, { ...UNTRIED, dueMs: NEVER });
    const missing = state.missing ?? outcome;
    return { state: { ...state, retries: 0, tries, isLeaving: false, missing }, action: { type: 'rank' } };
  }
  if (verdict.kind === 'served' || isFinal(verdict.error)) return { state, action: { type: 'return', outcome } };
  const { error } = verdict;
  const isLeaving = verdict.kind === 'objected';
  const avoided = isLeaving || isOutage(error) || error.code === 'NODE_ANSWER' ? url : undefined;
  if (state.isSingleTry) return { state, action: { type: 'throw', error }, avoided };
  const tries = new Map(state.tries).set(url, countFailure(state, observation, error));
  const failure = moreTelling(state.failure, error);
  const fallback = isLeaving && verdict.isUsable && { fallback: outcome };
  return { state: { ...state, tries, isLeaving, failure, ...fallback }, action: { type: 'rank' }, avoided };
}

/** Tries the URL that is due first. Once all are given up, the best candidate is the result. */
function choose<Url, Outcome>(state: State<Url, Outcome>, urls: readonly Url[], nowMs: number): Action<Url, Outcome> {
  const dueMs = (url: Url): number => state.tries.get(url)?.dueMs ?? (state.tries.size < MAX_URLS ? 0 : NEVER);
  const url = urls.reduce((best, other) => (dueMs(other) < dueMs(best) ? other : best));
  if (dueMs(url) !== NEVER) return { type: 'try', url, pauseMs: dueMs(url) - nowMs };
  if (state.missing !== undefined) return { type: 'return', outcome: state.missing };
  if (state.fallback !== undefined) return { type: 'adopt', outcome: state.fallback };
  // A URL is given up only after a try, which has left one of the three.
  return { type: 'throw', error: state.failure! };
}

function countFailure<Url, Outcome>(state: State<Url, Outcome>, tried: Tried<Url, Outcome>, error: CodedError): Tries {
  const before = state.tries.get(tried.url) ?? UNTRIED;
  const isMisrouted = MISROUTED_CODES.includes(error.code);
  const failures = before.failures + Number(!isMisrouted);
  const misrouted = before.misrouted + Number(isMisrouted);
  const timeouts = before.timeouts + Number(isTimeout(error));
  const [count, limit] = isMisrouted ? [misrouted, MISROUTED_TRIES_FACTOR * state.retries] : [failures, state.retries];
  const pauses = isBusy(error) ? count : count - 1;
  const backoffMs = isMisrouted ? MISROUTED_PAUSE_MS : exponentialDelayMs(pauses - 1, FIRST_PAUSE_MS, MAX_PAUSE_MS);
  // Both are random, so that requests which failed together do not return together.
  const { fraction, retryAfterMs } = tried;
  const pauseMs = Math.max(pauses === 0 ? 0 : backoffMs * (1 - fraction / 4), retryAfterMs * (1 + fraction / 2));
  const isSpent = count > limit || timeouts >= MAX_TIMEOUTS || retryAfterMs > MAX_PAUSE_MS;
  // A URL at which nothing has ever listened is probably wrong, and its user should learn that at once.
  const isWrong = !tried.hasResponded && error.data.isRefused === true;
  return { failures, misrouted, timeouts, dueMs: isSpent || isWrong || isLocal(error) ? NEVER : tried.nowMs + pauseMs };
}

/** True if the error describes the request, so that no other node would change it. */
function isFinal(error: CodedError): boolean {
  return !isLocal(error) && !MISROUTED_CODES.includes(error.code) && !isOutage(error);
}

function isLocal(error: CodedError): boolean {
  return LOCAL_CODES.includes(error.code) && !isProxyOutage(error);
}

/** The later error, unless it would replace a node's own reason with another URL's silence. */
function moreTelling(earlier: CodedError | undefined, later: CodedError): CodedError {
  return earlier?.data.status !== undefined && later.data.status === undefined ? earlier : later;
}
