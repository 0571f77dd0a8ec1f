import type { ChangeSet, ValueChange } from '#actors/pocket/persistence/protocol.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { PROTOCOL_VERSION } from '#chain/governance/protocol-state.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { type RelayPrice, relayPrice } from '#chain/relays/difficulty.ts';
import type { RelayRules } from '#chain/relays/relay-rules.ts';
import { applicationSessionId, sessionStartedAt } from '#chain/relays/session.ts';
import { sessionParams, sessionRules } from '#chain/relays/session-rules.ts';
import { type SessionWindows, sessionWindows } from '#chain/relays/windows.ts';
import { type Actor, currentTerm, type Term } from '#chain/state/actor.ts';
import type { Claim } from '#chain/state/relays/claim.ts';
import type { Report } from '#chain/state/relays/report.ts';
import type { ReportCards } from '#chain/state/relays/report-cards.ts';
import {
  defaultService,
  isSameSettings,
  type Service,
  type ServiceSettings,
  serviceKey,
  settingsAt,
} from '#chain/state/relays/service.ts';
import { encodeSessionStart, type SessionStart, sessionKey } from '#chain/state/relays/session-start.ts';
import type { Quota } from '../block-space.ts';
import { ActorOverlay } from '../overlays/actor-overlay.ts';
import type { ReadKeys } from '../overlays/overlay.ts';
import { RecordOverlay } from '../overlays/record-overlay.ts';
import type { UndoLog } from '../overlays/undo-log.ts';

/** The part of the parent's relay state that a block needs. */
export interface RelayView {
  /** The actors that the block touches, by type and hex address. Every type that can be staked has an entry. */
  readonly actors: ReadonlyMap<number, ReadonlyMap<string, Actor>>;
  /** The keys that were looked up, whether or not they have a value. Those of actors are by type. */
  readonly read: Record<'claims' | 'reports' | 'services' | 'cards', ReadKeys> & {
    readonly actors: ReadonlyMap<number, ReadKeys>;
  };
  /** How many are staked, by type. */
  readonly staked: ReadonlyMap<number, number>;
  /** All open sessions, oldest first. */
  readonly sessions: readonly SessionStart[];
  readonly claims: readonly Claim[];
  readonly reports: readonly Report[];
  readonly services: readonly Service[];
  readonly cards: readonly ReportCards[];
  /** The number of services in the state. */
  readonly serviceCount: number;
  /** The services that the block adds or changes and that a servicer is staked for. */
  readonly served: ReadonlySet<string>;
  /** The hex keys of the reports whose fisherman and servicer are both in the session. */
  readonly reportSeats: ReadonlySet<string>;
  /** By hex claim key: the number of servicers in the session, or 0 if the claimant has no seat. */
  readonly seats: ReadonlyMap<string, number>;
  /** The parent's beacon. */
  readonly beacon: Uint8Array;
}

type Taken = Record<Quota, number>;

const NOBODY: Omit<Term, 'until'> = { chains: [], stake: 0n, gateways: [] };

/** A block's changes to sessions, records and all actors except validators, overlaid on the parent's state. */
export class RelayOverlay {
  /** The rules of this block. Claims and proofs follow `rulesOf` their session. */
  readonly rules: RelayRules;
  readonly actors: ReadonlyMap<number, ActorOverlay>;
  readonly claims: RecordOverlay<'claim'>;
  readonly reports: RecordOverlay<'report'>;
  readonly services: RecordOverlay<'service'>;
  readonly cards: RecordOverlay<'card'>;
  /** True in the block that writes a session's start. */
  readonly startsSession: boolean;
  readonly #view: RelayView;
  readonly #sessions: Map<bigint, SessionStart>;
  readonly #writtenSessions = new Set<bigint>();
  /** The number of claims, reports and proofs in this block, by quota. */
  readonly #taken = new Map<bigint, Taken>();
  readonly #sessionIds = new Map<string, Uint8Array>();
  readonly #serviceKeys = new Map<string, string>();

  /** Begins the block. It may start a session, and the parent's beacon may become another session's proof seed. */
  constructor(view: RelayView, rules: RelayRules, height: bigint, undoLog?: UndoLog) {
    this.rules = rules;
    this.#view = view;
    this.actors = new Map(
      [...view.actors].map(([type, actors]) => [
        type,
        new ActorOverlay(actors, view.read.actors.get(type)!, view.staked.get(type) ?? 0, undoLog),
      ]),
    );
    this.#sessions = new Map(view.sessions.map((one) => [one.height, one]));
    this.claims = new RecordOverlay('claim', view.claims, view.read.claims);
    this.reports = new RecordOverlay('report', view.reports, view.read.reports);
    this.services = new RecordOverlay('service', view.services, view.read.services, undoLog);
    this.cards = new RecordOverlay('card', view.cards, view.read.cards);
    const started = sessionStartedAt(height, view.beacon, view.sessions.at(-1), rules);
    this.startsSession = started !== null;
    if (started !== null) this.#putSession(started);
    if (hasRule(rules.version, 'governance')) this.#keepV1Params();
    for (const session of this.sessions) {
      if (this.windowsOf(session).proofOpen === height) this.#putSession({ ...session, proofSeed: view.beacon });
    }
  }

  /** Sessions that are open when version 2 begins get their parameters before governance can change any. */
  #keepV1Params(): void {
    for (const session of this.sessions) {
      if (session.params.length > 0) continue;
      this.#putSession({ ...session, params: sessionParams(new Map([...this.rules.params, [PROTOCOL_VERSION, '1']])) });
    }
  }

  /** The open sessions, oldest first. The last one is in progress. */
  get sessions(): SessionStart[] {
    return [...this.#sessions.values()];
  }

  /** The `prev_beacon` of this block's header. */
  get parentBeacon(): Uint8Array {
    return this.#view.beacon;
  }

  rulesOf(session: SessionStart): RelayRules {
    return sessionRules(session, this.rules);
  }

  /**
   * A session's use of the block, and its limits. In protocol version 1 all sessions share one quota. Later each has
   * its own, so that a lower limit cannot leave the claims of an earlier session without room for their proofs.
   */
  quotaOf(sessionHeight: bigint): { taken: Taken; rules: RelayRules } {
    const key = hasRule(this.rules.version, 'governance') ? sessionHeight : 0n;
    const taken = this.#taken.get(key) ?? { claims: 0, proofs: 0, reports: 0, reportProofs: 0 };
    this.#taken.set(key, taken);
    const session = this.session(sessionHeight);
    return { taken, rules: session === undefined ? this.rules : this.rulesOf(session) };
  }

  session(height: bigint): SessionStart | undefined {
    return this.#sessions.get(height);
  }

  /** The ID of a session that has begun. All its servicers' proofs need it. @param application in the parent's state */
  sessionIdOf(session: SessionStart, service: string, application: Actor): Uint8Array {
    const name = `${session.height}/${service}/${toHex(application.address)}`;
    const id = this.#sessionIds.get(name) ?? applicationSessionId(session, service, application);
    this.#sessionIds.set(name, id);
    return id;
  }

  windowsOf(session: SessionStart): SessionWindows {
    return sessionWindows(session, this.rulesOf(session).offsets);
  }

  /** The number of servicers in a claim's session, or 0 if the claimant has no seat. */
  seats(claimKey: string): number {
    return this.#view.seats.get(claimKey) ?? 0;
  }

  /** True if both the fisherman and the servicer of a report are in its session. */
  canReport(reportKey: string): boolean {
    return this.#view.reportSeats.has(reportKey);
  }

  /** The hex key of a service. It is a hash, which every claim needs several times. */
  serviceKey(id: string): string {
    const key = this.#serviceKeys.get(id) ?? toHex(serviceKey(id));
    this.#serviceKeys.set(id, key);
    return key;
  }

  /** A service at this point of the block. An ID that is not in the state has the defaults. */
  service(id: string): Service {
    return this.services.get(this.serviceKey(id)) ?? defaultService(id);
  }

  /** The prices and target of a session that has begun. This block's writes do not affect them. */
  settingsOf(id: string, session: SessionStart): ServiceSettings {
    return settingsAt(this.services.before(this.serviceKey(id)) ?? defaultService(id), session.height);
  }

  /** What a relay of the service is worth in a session that has begun. */
  priceOf(id: string, session: SessionStart): RelayPrice {
    return relayPrice(this.settingsOf(id, session), this.rulesOf(session));
  }

  get serviceCount(): number {
    return this.#view.serviceCount + this.services.growth;
  }

  /** True if a servicer was staked for the service before this block. */
  isServed(id: string): boolean {
    return this.#view.served.has(id);
  }

  /** Removes the sessions whose last settlement height is reached. */
  dropSettled(height: bigint): void {
    for (const session of [...this.#sessions.values()]) {
      if (this.windowsOf(session).lastSettlement > height) continue;
      this.#writtenSessions.add(session.height);
      this.#sessions.delete(session.height);
    }
  }

  /** The block's changes, each list ordered by key. */
  changes(): Pick<ChangeSet, 'actors' | 'removedActors' | 'values'> {
    const changed = [...this.actors.values()].map((overlay) =>
      overlay.changes((actor, before) => this.#withTerm(actor, before)),
    );
    return {
      actors: changed.flatMap(({ actors }) => actors),
      removedActors: changed.flatMap(({ removedActors }) => removedActors),
      values: [
        ...this.#sessionChanges(),
        ...this.claims.changes(),
        ...this.reports.changes(),
        ...this.services.changes((service, before) => this.#withServiceTerm(service, before)),
        ...this.cards.changes(),
      ],
    };
  }

  /**
   * On an actor's first change in a session, saves its previous values as a term, against which that session's claims
   * are validated. Drops the terms that no open session needs.
   */
  #withTerm(actor: Actor, before: Actor | undefined): Actor {
    const heights = [...this.#sessions.keys()].sort((a, b) => (a < b ? -1 : 1));
    const [oldest, latest] = [heights[0]!, heights.at(-1)!];
    const kept = (before?.terms ?? []).filter(({ until }) => until >= oldest);
    if (kept.at(-1)?.until === latest) return { ...actor, terms: kept };
    const held = before === undefined ? NOBODY : currentTerm(before);
    return { ...actor, terms: [...kept, { until: latest, ...held }] };
  }

  /** Like `#withTerm`. Most writes only count a payment, and need no term. */
  #withServiceTerm(service: Service, before = defaultService(service.id)): Service {
    const { sessions } = this;
    const [oldest, latest] = [sessions[0]!.height, sessions.at(-1)!.height];
    const kept = before.terms.filter(({ until }) => until >= oldest);
    if (kept.at(-1)?.until === latest || isSameSettings(service.now, before.now)) return { ...service, terms: kept };
    return { ...service, terms: [...kept, { ...before.now, until: latest }] };
  }

  #putSession(session: SessionStart): void {
    this.#writtenSessions.add(session.height);
    this.#sessions.set(session.height, session);
  }

  #sessionChanges(): ValueChange[] {
    return [...this.#writtenSessions]
      .sort((a, b) => (a < b ? -1 : 1))
      .map((height) => {
        const session = this.#sessions.get(height);
        return {
          tree: 'session',
          key: sessionKey(height),
          value: session === undefined ? null : encodeSessionStart(session),
        };
      });
  }
}
