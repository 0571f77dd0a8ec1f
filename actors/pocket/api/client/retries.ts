import type { CodedError } from '../../../../runtime/errors.ts';
import { exponentialDelayMs } from '../../../../runtime/util/backoff.ts';
import type { Endpoint } from './endpoint.ts';
import { isOutage, isProxyOutage, isTimeout } from './errors.ts';

/** The first retry is immediate. The pause before each later one doubles, from this. */
const FIRST_PAUSE_MS = 200;
/** A node that is behind responds at once and is not overloaded, so such tries are more and closer together. */
const MISROUTED_TRIES_FACTOR = 3;
const MISROUTED_PAUSE_MS = 100;
/** A URL whose Retry-After is longer is given up. */
const MAX_PAUSE_MS = 10_000;
/** One more try reaches another node behind a load balancer. */
const MAX_TIMEOUTS = 2;

/** Behind a load balancer, the same URL may lead to a better node. */
const MISROUTED_CODES = ['NODE_BEHIND', 'NODE_WRONG_NETWORK'];
/** Errors that describe the node rather than the request, so that another URL is worth a try. */
const LOCAL_CODES = ['NODE_ANSWER', 'ROUTE_NOT_FOUND', 'HEIGHT_PRUNED', 'PROOF_PRUNED', 'NOT_READY', 'INTERNAL_ERROR'];

interface Tries {
  failures: number;
  misrouted: number;
  timeouts: number;
  /** When the URL may be tried again, or infinity. */
  dueMs: number;
}

/** Decides where and when one request is sent again. */
export class Retries {
  #limit: number;
  readonly #tries = new Map<Endpoint, Tries>();

  /** @param limit the retries for each URL */
  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Records a failure. False if it is the request's result, which no node would change. */
  onFailure(endpoint: Endpoint, error: CodedError): boolean {
    const isLocal = LOCAL_CODES.includes(error.code) && !isProxyOutage(error);
    const isMisrouted = MISROUTED_CODES.includes(error.code);
    if (!isLocal && !isMisrouted && !isOutage(error)) return false;
    const tries = this.#tries.get(endpoint) ?? { failures: 0, misrouted: 0, timeouts: 0, dueMs: 0 };
    this.#tries.set(endpoint, tries);
    const count = isMisrouted ? ++tries.misrouted : ++tries.failures;
    if (isTimeout(error)) tries.timeouts++;
    const backoffMs = isMisrouted ? MISROUTED_PAUSE_MS : exponentialDelayMs(count - 2, FIRST_PAUSE_MS, MAX_PAUSE_MS);
    const pauseMs = Math.max(count === 1 ? 0 : backoffMs * (1 - Math.random() / 4), retryAfterMs(error));
    const limit = this.#limit * (isMisrouted ? MISROUTED_TRIES_FACTOR : 1);
    const isSpent = count > limit || tries.timeouts >= MAX_TIMEOUTS || pauseMs > MAX_PAUSE_MS;
    // A URL at which nothing has ever listened is probably wrong, and its user should learn that at once.
    const isGivenUp = isLocal || isSpent || (!endpoint.hasResponded && error.data.isRefused === true);
    tries.dueMs = isGivenUp ? Number.POSITIVE_INFINITY : performance.now() + pauseMs;
    return true;
  }

  /** A node has responded that it lacks the data. Each other URL gets one try, so a dead one delays that result little. */
  onMissing(endpoint: Endpoint): void {
    this.#limit = 0;
    this.#tries.set(endpoint, { failures: 1, misrouted: 0, timeouts: 0, dueMs: Number.POSITIVE_INFINITY });
  }

  /** The endpoint that is due first, and the pause before it. Null if all are given up. */
  next(ranked: readonly Endpoint[]): { endpoint: Endpoint; pauseMs: number } | null {
    const dueMs = (endpoint: Endpoint): number => this.#tries.get(endpoint)?.dueMs ?? 0;
    const endpoint = ranked.reduce((best, other) => (dueMs(other) < dueMs(best) ? other : best));
    return Number.isFinite(dueMs(endpoint)) ? { endpoint, pauseMs: dueMs(endpoint) - performance.now() } : null;
  }
}

/** The header holds seconds or a date. */
function retryAfterMs({ data }: CodedError): number {
  const text = String(data.retryAfter);
  return /^\d+$/.test(text) ? 1_000 * Number(text) : Date.parse(text) - Date.now() || 0;
}
