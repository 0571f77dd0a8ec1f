import type { ChainView } from '#actors/pocket/relay/chain/chain-view.ts';
import type { NodeApi } from '#actors/pocket/relay/chain/node-api.ts';
import { fetchSession, type Session } from '#actors/pocket/relay/chain/session-api.ts';
import type { Session as SessionJson } from '#api/routes/relays/relays.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Clock } from '#runtime/clock.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { FailureCache } from '#runtime/io/http/failure-cache.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import { RateLimiter } from '#runtime/util/rate-limiter.ts';

/** Cached sessions, one per application and service. When the cache is full, the oldest is dropped. */
const MAX_SESSIONS = 20_000;
/** A session that the node refused is not requested again for this long. */
const FAILURE_CACHE_MS = 1_000;
/** A request waits this long for the node to confirm or refute that its session has ended. */
const CLAIM_CHECK_MS = 500;
/** After so long without a lookup, the node may be back, and is worth a wait again. */
const OUTAGE_MEMORY_MS = 10_000;
/** Lookups per application of services that it is not known to be staked for. Clients can name any service. */
const UNKNOWN_SERVICE_RATE = { perSecond: 10, burst: 50 };

interface CachedSession {
  readonly session: Session;
  readonly lastHeight: bigint;
}

/** True if the error of a lookup says nothing about the session, so that the same lookup may soon succeed. */
export function isNodeOutage(code: string): boolean {
  return code.startsWith('HTTP_') || code === 'NODE_BEHIND';
}

/** Caches the current session of each application and service. The next is fetched while the old one still serves. */
export class SessionCache {
  readonly #api: NodeApi;
  readonly #chain: ChainView;
  readonly #clock: Clock;
  readonly #cached = new BoundedMap<string, CachedSession>(MAX_SESSIONS);
  readonly #pending = new Map<string, Promise<Session>>();
  readonly #failures = new FailureCache();
  /** The services of each configured application, as of its latest session. */
  readonly #stakedServices = new Map<string, readonly string[]>();
  readonly #unknownServices = new RateLimiter(UNKNOWN_SERVICE_RATE, MAX_SESSIONS);
  /** The error of the latest lookup, if it reached no usable node. */
  #outage: unknown;
  #unansweredSinceMs: number | undefined;
  #lastLookupEndMs = 0;

  constructor(api: NodeApi, chain: ChainView, clock: Clock) {
    this.#api = api;
    this.#chain = chain;
    this.#clock = clock;
  }

  /** When the first lookup began that no usable node has answered since. */
  get unansweredSinceMs(): number | undefined {
    if (this.#unansweredSinceMs === undefined || this.#pending.size > 0) return this.#unansweredSinceMs;
    return this.#clock.monotonicMs() - this.#lastLookupEndMs < OUTAGE_MEMORY_MS ? this.#unansweredSinceMs : undefined;
  }

  /** Returns the current session if that takes no wait. @param application 40 hex digits */
  cached(application: string, service: string): Session | undefined {
    const cached = this.#cached.get(`${service} ${application}`);
    const { height } = this.#chain;
    if (cached === undefined || height > cached.lastHeight) return undefined;
    // Servicers still serve a session in the block after its end, so no request has to wait for the next one.
    if (height === cached.lastHeight) this.#fetchOnce(application, service).catch(() => undefined);
    return cached.session;
  }

  /** @throws GATEWAY_RATE_EXCEEDED, HTTP_TIMEOUT, and the errors of fetchSession */
  async current(application: string, service: string, timeoutMs?: number): Promise<Session> {
    const cached = this.cached(application, service);
    if (cached !== undefined) return cached;
    const fetching = this.#fetchOnce(application, service);
    return timeoutMs === undefined ? fetching : this.#within(timeoutMs, fetching);
  }

  /** Checks a servicer's claim that a session is not current. The cached session stays if the node does not answer. */
  async hasEnded(session: Session, service: string): Promise<boolean> {
    const application = toHex(session.application.address);
    const key = `${service} ${application}`;
    if (this.#cached.get(key)?.session.session_height !== session.session_height) return true;
    const current = await this.#within(CLAIM_CHECK_MS, this.#fetchOnce(application, service)).catch(() => session);
    return current.session_height !== session.session_height;
  }

  /** The lookup continues after the timeout, for the requests that follow. */
  #within(timeoutMs: number, fetching: Promise<Session>): Promise<Session> {
    return new Promise((resolve, reject) => {
      const cancel = this.#clock.after(Math.max(0, timeoutMs), () =>
        reject(new CodedError('HTTP_TIMEOUT', 'The node did not respond in time.')),
      );
      fetching.then(resolve, reject).finally(cancel);
    });
  }

  #fetchOnce(application: string, service: string): Promise<Session> {
    const key = `${service} ${application}`;
    return this.#pending.get(key) ?? this.#fetch(key, application, service);
  }

  async #fetch(key: string, application: string, service: string): Promise<Session> {
    const nowMs = this.#clock.monotonicMs();
    this.#failures.throwIfFailed(key, nowMs);
    const isStaked = this.#stakedServices.get(application)?.includes(service) ?? false;
    if (!isStaked && !this.#unknownServices.take(application, 1, nowMs)) {
      // During an outage, retries use up the rate. They must keep seeing the error that makes them retry.
      throw (
        this.#outage ??
        new CodedError('GATEWAY_RATE_EXCEEDED', 'Too many requests for unknown services. Retry in a second.')
      );
    }
    const { height } = this.#chain;
    // A node that is behind returns a session that has ended.
    const isBehind = (result: unknown): boolean => {
      const { session_height, num_session_blocks } = result as SessionJson;
      return session_height + num_session_blocks - 1 <= height;
    };
    const fetching = fetchSession(this.#api, application, service, undefined, { isBehind });
    this.#unansweredSinceMs = this.unansweredSinceMs ?? nowMs;
    this.#pending.set(key, fetching);
    try {
      const session = await fetching;
      this.#outage = undefined;
      this.#stakedServices.set(application, session.application.chains);
      this.#cached.set(key, { session, lastHeight: session.session_height + session.num_session_blocks - 1n });
      return session;
    } catch (error) {
      const failure = toErrorRecord(error);
      this.#outage = isNodeOutage(failure.code) ? error : undefined;
      if (this.#outage === undefined) this.#failures.add(key, failure, nowMs + FAILURE_CACHE_MS);
      throw error;
    } finally {
      this.#pending.delete(key);
      this.#lastLookupEndMs = this.#clock.monotonicMs();
      if (this.#outage === undefined) this.#unansweredSinceMs = undefined;
    }
  }
}
