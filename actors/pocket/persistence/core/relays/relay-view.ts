import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import type { RelayRules } from '#chain/relays/relay-rules.ts';
import { applicationSessionId, sessionStartedAt } from '#chain/relays/session.ts';
import { ACTOR_APP, ACTOR_FISHERMAN, ACTOR_SERVICER, type Actor, termAt } from '#chain/state/actor.ts';
import { type ClaimId, claimKey } from '#chain/state/relays/claim.ts';
import { toEncodedSession } from '#chain/state/relays/encoded-session.ts';
import { type ReportId, reportKey } from '#chain/state/relays/report.ts';
import { datedCardsKey } from '#chain/state/relays/report-cards.ts';
import { defaultService, type Service, serviceKey, settingsAt } from '#chain/state/relays/service.ts';
import type { SessionStart } from '#chain/state/relays/session-start.ts';
import { CodedError } from '#runtime/errors.ts';
import type {
  FishermanSessions,
  GroupRequest,
  GroupView,
  RelayRequest,
  RelayStateReply,
  Session,
  SessionRequest,
} from '../../protocol.ts';
import { BranchState } from './branch-state.ts';
import type { RelayLayer } from './layer.ts';
import type { RelayState } from './relay-state.ts';
import { Seating } from './seating.ts';

/** The height and beacon of a view's block. */
interface ViewTip {
  readonly height: bigint;
  readonly beacon: Uint8Array;
}

/** Answers the requests of the ledger and the API from the relay state at one block. */
export class RelayView {
  readonly #state: BranchState;

  /** @param layers the changes of the staged blocks up to this one, newest first */
  constructor(state: RelayState, layers: readonly RelayLayer[]) {
    this.#state = new BranchState(state, layers);
  }

  /** Returns the values that a block requested and everything that is due in it. */
  answer(request: RelayRequest, rules: RelayRules): Omit<RelayStateReply, 'staked' | 'beacon'> {
    const state = this.#state;
    const { height } = request;
    const sessions = state.sessions();
    const seatings = new Map(sessions.map((start) => [start.height, new Seating(state, start, rules)]));
    const [dueClaims, dueReports] = [state.due('claim', height), state.due('report', height)];
    const actors = distinct([
      ...request.actors.map((key) => state.actor(key)),
      ...dueClaims.flatMap(({ servicer, application }) => [
        state.actor({ type: ACTOR_SERVICER, address: servicer }),
        state.actor({ type: ACTOR_APP, address: application }),
      ]),
      ...dueReports.flatMap(({ servicer, fisherman }) => [
        state.actor({ type: ACTOR_SERVICER, address: servicer }),
        state.actor({ type: ACTOR_FISHERMAN, address: fisherman }),
      ]),
      ...state.leaving(height),
      ...request.pausedSince.flatMap(({ type, height: since }) =>
        state.pausedSince(since).filter((actor) => actor.type === type),
      ),
    ]);
    const serviceIds = new Set([
      ...request.services,
      ...[...request.claims, ...dueClaims].map(({ service }) => service),
    ]);
    const last = sessions.at(-1);
    const startsSession = last === undefined || height >= last.height + last.blocks;
    return {
      actors,
      sessions: sessions.map(toEncodedSession),
      claims: distinct([...request.claims.map((id) => state.record('claim', claimKey(id))), ...dueClaims]),
      seats: request.claims.map((id) => countSeats(seatings.get(id.sessionHeight), id)),
      reports: distinct([...request.reports.map((id) => state.record('report', reportKey(id))), ...dueReports]),
      reportSeats: request.reports.map((id) => canReport(seatings.get(id.sessionHeight), id)),
      services: distinct([
        ...[...serviceIds].map((id) => this.#service(id)),
        ...(startsSession ? state.retargeting() : []),
      ]),
      serviceCount: state.serviceCount(),
      served: state.served(request.services),
      cards: distinct(
        actors
          .flatMap(({ type, address }) => (type === ACTOR_SERVICER ? [address, datedCardsKey(address)] : []))
          .map((key) => state.record('card', key)),
      ),
    };
  }

  groups({ groups, proposals }: GroupRequest): GroupView {
    return {
      groups: distinct(groups.map((address) => this.#state.record('group', address))),
      proposals: distinct(proposals.map((key) => this.#state.record('proposal', key))),
    };
  }

  /** The unsettled sessions, and the one that the block after `tip` begins, if any. */
  sessionsWithNext(rules: RelayRules, tip: ViewTip): SessionStart[] {
    const next = tip.height + 1n;
    const sessions = this.#state.sessions();
    const begun = sessionStartedAt(next, tip.beacon, sessions.at(-1), rules);
    return begun === null || next < rules.from ? sessions : [...sessions, begun];
  }

  /**
   * The servicers and fishermen of an application, with all actors as they were at the start of the session.
   * @throws SESSION_UNKNOWN, SESSION_APPLICATION_UNKNOWN, SESSION_EMPTY
   */
  session({ application: address, service, height }: SessionRequest, rules: RelayRules, tip: ViewTip): Session {
    const start = this.#sessionAt(height, rules, tip);
    const seating = new Seating(this.#state, start, rules);
    const application = seating.application(address, service);
    if (application === undefined) {
      const message = `no application ${toHex(address)} was staked for the service ${service} when the session began at height ${start.height}`;
      throw new CodedError('SESSION_APPLICATION_UNKNOWN', message, { session: start.height });
    }
    const seated = (type: number): Actor[] =>
      // An unstaking actor stays in the state until the session's last claim is settled.
      seating
        .seated(type, application, service)
        .map((one) => asIn(this.#state.actor({ type, address: one })!, start.height));
    const servicers = seated(ACTOR_SERVICER);
    if (servicers.length === 0) {
      const message = `no servicer was staked for ${service} when the session began at height ${start.height}`;
      throw new CodedError('SESSION_EMPTY', message, { session: start.height });
    }
    return {
      id: applicationSessionId(start, service, application),
      number: start.number,
      height: start.height,
      blocks: start.blocks,
      application: asIn(application, start.height),
      servicers,
      fishermen: seated(ACTOR_FISHERMAN),
      settings: settingsAt(this.#service(service) ?? defaultService(service), start.height),
      params: start.params,
    };
  }

  /** @throws SESSION_UNKNOWN */
  fishermanSessions(
    { fisherman, height, offset, limit }: { fisherman: Uint8Array; height: bigint; offset: number; limit: number },
    rules: RelayRules,
    tip: ViewTip,
  ): FishermanSessions {
    const start = this.#sessionAt(height, rules, tip);
    const all = new Seating(this.#state, start, rules).assignments().get(toHex(fisherman)) ?? [];
    return {
      height: start.height,
      blocks: start.blocks,
      total: all.length,
      sessions: all.slice(offset, offset + limit),
    };
  }

  /** The session that contains a height, or the next block if the height is 0. @throws SESSION_UNKNOWN */
  #sessionAt(height: bigint, rules: RelayRules, tip: ViewTip): SessionStart {
    const next = tip.height + 1n;
    const at = height === 0n ? next : height;
    const sessions = this.sessionsWithNext(rules, tip);
    const start = sessions.find((one) => one.height <= at && at < one.height + one.blocks);
    if (start === undefined) throw unknownSession(at, sessions[0]?.height, next);
    return start;
  }

  #service(id: string): Service | undefined {
    return this.#state.record('service', serviceKey(id));
  }
}

/** The number of servicers in the claim's session, or 0 if the claimant is not one of them. */
function countSeats(seating: Seating | undefined, id: ClaimId): number {
  const servicers = seating?.seatedFor(ACTOR_SERVICER, id) ?? [];
  return servicers.some((one) => equalBytes(one, id.servicer)) ? servicers.length : 0;
}

function canReport(seating: Seating | undefined, id: ReportId): boolean {
  const fishermen = seating?.seatedFor(ACTOR_FISHERMAN, id) ?? [];
  return fishermen.some((one) => equalBytes(one, id.fisherman)) && countSeats(seating, id) > 0;
}

/** The values that exist, each once. The state holds one object per key. */
function distinct<T>(values: readonly (T | undefined)[]): T[] {
  return [...new Set(values)].filter((value) => value !== undefined);
}

/** An actor as it was when a session began. */
function asIn(actor: Actor, session: bigint): Actor {
  const { chains, stake, gateways, geoZone, revenueShares } = termAt(actor, session);
  return { ...actor, chains, stakedAmount: stake, gateways, geoZone, revenueShares };
}

function unknownSession(height: bigint, oldest: bigint | undefined, next: bigint): CodedError {
  const known =
    oldest === undefined ? 'no session has begun yet' : `the sessions of heights ${oldest} to ${next} are known`;
  return new CodedError('SESSION_UNKNOWN', `there is no session of height ${height}: ${known}`, {
    height,
    oldest,
    next,
  });
}
