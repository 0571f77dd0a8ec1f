import type { Session } from '#actors/pocket/relay/chain/session-api.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import type { LoadedKey } from '#keys/keystore.ts';
import { sleep } from '#runtime/clock.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { RateLimiter } from '#runtime/util/rate-limiter.ts';
import { Assignments } from './core/affinity/assignments.ts';
import { blame, type Circumstances, Scoreboard } from './core/scoreboard.ts';
import { type Candidate, type SelectionOptions, selectServicer } from './core/selection.ts';
import { isAllowed, type ServiceSettings } from './core/settings.ts';
import { GATEWAY_ERRORS } from './errors.ts';
import { isNodeOutage, type SessionCache } from './io/session-cache.ts';
import type { CommonOptions } from './options.ts';
import { RangeLimits } from './routing/range-limits.ts';
import type { BackendView } from './tracker/core/backend-view.ts';
import { ChainTracker } from './tracker/core/chain-tracker.ts';
import { SESSION_CODES } from './transport/failures.ts';
import type { Route } from './transport/types.ts';

const NODE_RETRY_MS = 100;
/** The wait for a session if the caller has no deadline. */
const NODE_WAIT_MS = 2_000;
/** Warnings for each service and reason. The metric counts every failure. */
const WARNING_RATE = { perSecond: 1 / 60, burst: 3 };
const MAX_WARNING_KEYS = 1_000;
const WARNINGS: Readonly<Record<string, string>> = {
  HTTP_ADDRESS_BLOCKED:
    'skipped a servicer with a non-public address; if you trust it, add it to gateway.allowed_private_addresses',
  CHAIN_ID_DISPUTED: "servicers are on different chains, and none has a majority; set the service's chain_id",
};
const AVOIDED = 'a servicer failed; it is avoided until it recovers';
/** A servicer below this score has failed repeatedly, and does not count towards a majority. */
const MIN_VOTING_SCORE = 50;
const NO_SIGNER: Route['signer'] = { publicKey: new Uint8Array(), seed: new Uint8Array() };

export type Sessions = Pick<SessionCache, 'cached' | 'current' | 'hasEnded' | 'unansweredSinceMs'>;

export interface RoutePickerOptions extends CommonOptions {
  readonly sessions: Sessions;
  /** Undefined if the backends are called directly, and nothing is signed. */
  readonly keys: readonly LoadedKey[] | undefined;
}

/** Stands in for a servicer's address and owner for the fallback URL. */
export const FALLBACK = 'fallback';

/** A source of answers for one application: a servicer, or the fallback URL. */
export interface Backend extends Candidate {
  readonly application: string;
  readonly service: string;
  /** The servicer's address and its output address, 40 hex digits each. */
  readonly address: string;
  readonly owner: string;
  /** The service's chain tracker, and what it knows about this servicer. */
  readonly tracker: ChainTracker;
  readonly view: BackendView;
}

/** A servicer of the current session that the service's lists allow. */
export interface Seat extends Backend {
  readonly route: Route;
  /** True if the application has spent this servicer's allowance in this session. Other applications can use it. */
  isSpent: boolean;
}

export function isSeat(backend: Backend): backend is Seat {
  return backend.address !== FALLBACK;
}

export interface SessionWait {
  /** Until this monotonic time, an unreachable node is asked again. Without it, the caller waits for no recovery. */
  readonly untilMs?: number;
  readonly signal?: AbortSignal | undefined;
}

/** Picks the servicer for a request, and learns from what is reported about it. */
export class RoutePicker {
  readonly assignments = new Assignments();
  readonly rangeLimits = new RangeLimits();
  readonly #options: RoutePickerOptions;
  readonly #scoreboard = new Scoreboard();
  readonly #seats = new WeakMap<Session, { readonly settings: ServiceSettings; readonly seats: readonly Seat[] }>();
  /** For each service that has had a session, or has a fallback URL. */
  readonly #trackers = new Map<string, ChainTracker>();
  readonly #warnings = new RateLimiter(WARNING_RATE, MAX_WARNING_KEYS);

  constructor(options: RoutePickerOptions) {
    this.#options = options;
  }

  pick(candidates: readonly Seat[], options: Partial<SelectionOptions<Seat>>): Seat | undefined {
    const { clock, random } = this.#options;
    const unspent = candidates.filter(({ isSpent }) => !isSpent);
    return selectServicer(unspent.length > 0 ? unspent : candidates, {
      nowMs: clock.monotonicMs(),
      chance: random.fraction(),
      slowAboveMs: options.slowAboveMs ?? Number.POSITIVE_INFINITY,
      isArchival: options.isArchival ?? false,
      trials: options.trials ?? 'none',
      topics: options.topics ?? [],
      needs: options.needs,
      handicap: options.handicap,
      favorite: options.favorite,
      assigned: options.assigned,
      isSticky: options.isSticky,
      load: options.load,
      choose: options.choose,
      copyTrial: options.copyTrial,
    });
  }

  /** Picks the client's own servicer if it is as good as any. A client without one is assigned to the result. */
  pickFor(clientId: string, seats: readonly Seat[], candidates: readonly Seat[]): Seat | undefined {
    const { assignments } = this;
    const nowMs = this.#options.clock.monotonicMs();
    assignments.touch(clientId, nowMs);
    const own = assignments.find(clientId)?.address;
    const assigned = seats.find(({ address }) => address === own);
    const seat = this.pick(candidates, {
      assigned,
      handicap: (one) => Number(one !== assigned && nowMs < one.view.laggingUntilMs),
      load: (one) => assignments.countClients(one),
    });
    if (seat === undefined) return undefined;
    // A backend that serves no WebSocket keeps the client's HTTP requests.
    if (assigned === undefined || candidates.includes(assigned)) assignments.assign(clientId, seat, nowMs);
    return seat;
  }

  /** The seats of the current session. @param application 40 hex digits. @throws GATEWAY_NO_SESSION */
  async seats(application: string, service: string, options: SessionWait = {}): Promise<readonly Seat[]> {
    const session =
      this.#options.sessions.cached(application, service) ?? (await this.#fetchSession(application, service, options));
    const settings = this.#options.settings.service(service);
    const cached = this.#seats.get(session);
    const seats =
      cached?.settings === settings ? cached.seats : this.#listSeats(session, application, service, settings);
    if (seats !== cached?.seats) this.#seats.set(session, { settings, seats });
    this.#configureTracker(service, seats);
    const mayWait = seats.length === 0 && options.untilMs !== undefined && settings.fallback_url === '';
    const recovery = mayWait ? this.#options.ownUrls?.awaitRecovery(service) : undefined;
    if (recovery === undefined) return seats;
    await recovery;
    return this.seats(application, service);
  }

  /** When the wait for the node began, if it has not answered since. */
  get nodeSilentSinceMs(): number | undefined {
    return this.#options.sessions.unansweredSinceMs;
  }

  /** The fallback URL, as a last backend with a view of its own. */
  fallback(application: string, service: string): Backend {
    const tracker = this.#trackers.get(service) ?? this.#configureTracker(service, []);
    const [view, reputation] = [tracker.view(FALLBACK, FALLBACK), this.#scoreboard.get(service, FALLBACK)];
    return {
      application,
      service,
      address: FALLBACK,
      owner: FALLBACK,
      tracker,
      view,
      reputation,
      preference: Infinity,
    };
  }

  findTracker(service: string): ChainTracker | undefined {
    return this.#trackers.get(service);
  }

  /** A check has shown that the servicer's backend works, so its earlier failures do not count. Replace the settings next. */
  readmit(service: string, servicer: string): void {
    this.#scoreboard.forget(service, servicer);
  }

  /** Takes a chain ID that the backend has given directly. @param servicer its own owner */
  noteChainId(service: string, servicer: string, chainId: bigint): void {
    const tracker = this.#trackers.get(service) ?? this.#configureTracker(service, []);
    tracker.reportChainId(tracker.view(servicer, servicer), chainId, this.#options.clock.monotonicMs());
  }

  forgetHeights(service: string): void {
    this.#trackers.get(service)?.forgetHeights(this.#options.clock.monotonicMs());
  }

  /** True if the servicer's tries have failed repeatedly, and recently. */
  isFailing(service: string, servicer: string): boolean {
    const reputation = this.#scoreboard.get(service, servicer);
    return reputation.score < MIN_VOTING_SCORE && reputation.isDown(this.#options.clock.monotonicMs());
  }

  /** Lowers the servicer's score for one method. @param method undefined to count the failure in the metrics only */
  reportMethodFailure(seat: Backend, method: string | undefined, reason: string, detail?: string): void {
    if (!isSeat(seat)) return;
    this.#options.metrics.failures.inc({ reason });
    if (method === undefined) return;
    blame(seat.reputation.method(method), this.#options.clock.monotonicMs(), reason);
    this.#warn(seat, reason, { method, cause: detail });
  }

  /** Logs a backend that the tracker has set aside, or a tie between chains. */
  reportChain(seat: Seat): void {
    const { view, tracker } = seat;
    this.#options.ownUrls?.noteHeight(seat.service, seat.address, view.height);
    if (view.isCredible && !tracker.isSplit) return;
    const details = { chain_id: view.chainId?.toString(), height: view.height?.toString() };
    if (!view.isCredible) this.#warn(seat, view.isForeign ? 'BACKEND_WRONG_CHAIN' : 'BACKEND_TOO_FAR_AHEAD', details);
    else this.#warn(seat, 'CHAIN_ID_DISPUTED', details);
  }

  /** Counts and logs the failure of a WebSocket, which does not lower the servicer's score. */
  reportSocketFailure(seat: Seat, reason: string, cause: string | undefined): void {
    this.#options.metrics.failures.inc({ reason });
    if (cause !== undefined) this.#warn(seat, reason, { cause }, 'cannot open a WebSocket through a servicer');
  }

  reportSuccess(seat: Seat): void {
    seat.isSpent = false;
    seat.reputation.recordSuccess(this.#options.clock.monotonicMs());
  }

  /**
   * Accepts any failure, and ignores those that are not the servicer's fault. After one of the SESSION_CODES it
   * resolves when the session has been fetched again. Never rejects.
   */
  async reportFailure(seat: Seat, reason: string, circumstances: Circumstances = {}): Promise<void> {
    const { sessions, metrics, clock } = this.#options;
    const { session, service } = seat.route;
    if (reason !== 'RELAY_CANCELLED') metrics.failures.inc({ reason });
    if (SESSION_CODES.has(reason) && (await sessions.hasEnded(session, service))) return;
    if (reason === 'RELAY_ALLOWANCE_SPENT') {
      seat.isSpent = true;
      seat.reputation.lastFailure = reason;
    } else if (!blame(seat.reputation, clock.monotonicMs(), reason, circumstances)) return;
    this.#options.ownUrls?.noteFailure(service, seat.address, reason);
    this.#warn(seat, reason, { cause: circumstances.cause });
  }

  #warn({ route, address }: Seat, reason: string, details: object, message = AVOIDED): void {
    const { log, clock, ownUrls } = this.#options;
    if (!this.#warnings.take(route.service + reason, 1, clock.monotonicMs())) return;
    const url = ownUrls?.nameOf(route.service, address) ?? route.servicer.service_url;
    log.warn({ service: route.service, servicer: address, url, reason, ...details }, WARNINGS[reason] ?? message);
  }

  #configureTracker(service: string, seats: readonly Seat[]): ChainTracker {
    const tracker = this.#trackers.get(service) ?? new ChainTracker();
    this.#trackers.set(service, tracker);
    const { chain_id, sync_allowance } = this.#options.settings.service(service);
    const voters = new Set<string>();
    for (const { owner, view, reputation } of seats) {
      if (!view.isForeign && reputation.score >= MIN_VOTING_SCORE) voters.add(owner);
    }
    const rules = {
      chainId: chain_id === undefined ? undefined : BigInt(chain_id),
      allowance: BigInt(sync_allowance),
      owners: voters.size,
      hasOneOwner: seats.every(({ owner }) => owner === seats[0]!.owner),
    };
    tracker.configure(rules, this.#options.clock.monotonicMs());
    return tracker;
  }

  /** Retries while the node is unreachable, because it may be restarting. */
  async #fetchSession(application: string, service: string, { untilMs, signal }: SessionWait): Promise<Session> {
    const { sessions, clock } = this.#options;
    for (;;) {
      try {
        return await sessions.current(
          application,
          service,
          untilMs === undefined ? NODE_WAIT_MS : untilMs - clock.monotonicMs(),
        );
      } catch (error) {
        const { code, message } = toErrorRecord(error);
        const canRetry = isNodeOutage(code) && clock.monotonicMs() + NODE_RETRY_MS < (untilMs ?? 0) && !signal?.aborted;
        // The client's own messages contain the node's URL, which is not for the gateway's clients.
        const reason = code.startsWith('NODE_') ? code : `${code}: ${message}`;
        if (!canRetry)
          throw new CodedError('GATEWAY_NO_SESSION', `${GATEWAY_ERRORS.GATEWAY_NO_SESSION} ${reason}`, { cause: code });
        await sleep(clock, NODE_RETRY_MS);
      }
    }
  }

  #listSeats(session: Session, application: string, service: string, settings: ServiceSettings): Seat[] {
    const signer = this.#findSigner(session);
    const tracker = this.#trackers.get(service) ?? this.#configureTracker(service, []);
    return session.servicers.flatMap((servicer) => {
      const [address, owner] = [toHex(servicer.address), toHex(servicer.output_addr)];
      if (!isAllowed(settings, address, owner)) return [];
      const position = settings.preferred_servicers.findIndex((entry) => entry === address || entry === owner);
      const preference = position < 0 ? Number.POSITIVE_INFINITY : position;
      const reputation = this.#scoreboard.get(service, address);
      // A reload may have turned the check off.
      reputation.isBehind &&= settings.sync_check;
      const [route, view] = [{ session, service, servicer, signer }, tracker.view(address, owner)];
      return { application, service, route, address, owner, tracker, view, preference, reputation, isSpent: false };
    });
  }

  /** @throws GATEWAY_NO_SESSION */
  #findSigner({ application }: Session): Route['signer'] {
    const { keys } = this.#options;
    if (keys === undefined) return NO_SIGNER;
    const allowed = [application.address, ...application.gateways].map(toHex);
    const key = keys.find(({ address }) => allowed.includes(address));
    if (key !== undefined) return { publicKey: fromHex(key.publicKey), seed: key.seed };
    const own = keys.map(({ address }) => address).join(', ');
    throw new CodedError(
      'GATEWAY_NO_SESSION',
      `Application ${allowed[0]} had not delegated to this gateway (${own}) when the session began. A delegation takes effect in the next session. If there is none yet, run \`potoroo application delegate\`.`,
    );
  }
}
