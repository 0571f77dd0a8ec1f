import { fromHex, toHex } from '../../../chain/encoding/hex.ts';
import { PROTOCOL_VERSION } from '../../../chain/governance/protocol-state.ts';
import { hasRule } from '../../../chain/governance/versions.ts';
import type { RelayRules } from '../../../chain/relays/relay-rules.ts';
import { sessionStartedAt } from '../../../chain/relays/session.ts';
import { sessionParams, sessionRules } from '../../../chain/relays/session-rules.ts';
import { type SessionWindows, sessionWindows } from '../../../chain/relays/windows.ts';
import { ACTOR_APP, ACTOR_SERVICER, type Actor, currentTerm, type Term } from '../../../chain/state/actor.ts';
import { type Claim, claimKey, encodeClaim } from '../../../chain/state/claim.ts';
import { encodeSessionStart, type SessionStart, sessionKey } from '../../../chain/state/session-start.ts';
import type { ChangeSet, ValueChange } from '../../../persistence/protocol.ts';
import { ActorOverlay } from '../actor-overlay.ts';

/** The part of the parent's relay state that a block needs. */
export interface RelayView {
  /** The actors that the block touches, by type and hex address. */
  readonly actors: ReadonlyMap<number, ReadonlyMap<string, Actor>>;
  /** How many are staked, by type. */
  readonly staked: ReadonlyMap<number, number>;
  /** All open sessions, oldest first. */
  readonly sessions: readonly SessionStart[];
  /** By hex key. */
  readonly claims: ReadonlyMap<string, Claim>;
  /** By hex claim key: the number of servicers in the session, or 0 if the claimant has no seat. */
  readonly seats: ReadonlyMap<string, number>;
  /** The parent's beacon. */
  readonly beacon: Uint8Array;
}

interface Taken {
  claims: number;
  proofs: number;
}

const NOBODY: Omit<Term, 'until'> = { chains: [], stake: 0n, gateways: [] };

/** A block's changes to sessions, claims, applications and servicers, overlaid on the parent's state. */
export class RelayOverlay {
  /** The rules of this block. Claims and proofs follow `rulesOf` their session. */
  readonly rules: RelayRules;
  readonly actors: ReadonlyMap<number, ActorOverlay>;
  readonly #view: RelayView;
  readonly #sessions: Map<bigint, SessionStart>;
  readonly #claims: Map<string, Claim>;
  readonly #writtenSessions = new Set<bigint>();
  readonly #writtenClaims = new Set<string>();
  /** The number of claims and proofs in this block, by quota. */
  readonly #taken = new Map<bigint, Taken>();

  /** Begins the block. It may start a session, and the parent's beacon may become another session's proof seed. */
  constructor(view: RelayView, rules: RelayRules, height: bigint) {
    this.rules = rules;
    this.#view = view;
    const book = (type: number): [number, ActorOverlay] => [
      type,
      new ActorOverlay(view.actors.get(type) ?? new Map(), view.staked.get(type) ?? 0),
    ];
    this.actors = new Map([book(ACTOR_APP), book(ACTOR_SERVICER)]);
    this.#sessions = new Map(view.sessions.map((one) => [one.height, one]));
    this.#claims = new Map(view.claims);
    const started = sessionStartedAt(height, view.beacon, view.sessions.at(-1), rules);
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

  rulesOf(session: SessionStart): RelayRules {
    return sessionRules(session, this.rules);
  }

  /**
   * A session's use of the block, and its limits. In protocol version 1 all sessions share one quota. Later each has its own,
   * so that a lower limit cannot leave the claims of an earlier session without room for their proofs.
   */
  quotaOf(sessionHeight: bigint): { taken: Taken; rules: RelayRules } {
    const key = hasRule(this.rules.version, 'governance') ? sessionHeight : 0n;
    const taken = this.#taken.get(key) ?? { claims: 0, proofs: 0 };
    this.#taken.set(key, taken);
    const session = this.session(sessionHeight);
    return { taken, rules: session === undefined ? this.rules : this.rulesOf(session) };
  }

  session(height: bigint): SessionStart | undefined {
    return this.#sessions.get(height);
  }

  windowsOf(session: SessionStart): SessionWindows {
    return sessionWindows(session, this.rulesOf(session).offsets);
  }

  /** The number of servicers in a claim's session, or 0 if the claimant has no seat. */
  seats(claimKey: string): number {
    return this.#view.seats.get(claimKey) ?? 0;
  }

  claim(key: string): Claim | undefined {
    return this.#claims.get(key);
  }

  /** @param isNew true for a claim, false for a proof */
  take(claim: Claim, isNew: boolean): void {
    const key = toHex(claimKey(claim));
    this.#writtenClaims.add(key);
    this.#claims.set(key, claim);
    this.quotaOf(claim.sessionHeight).taken[isNew ? 'claims' : 'proofs']++;
  }

  /** Removes and returns the claims that settle at the end of this height, ordered by key. */
  takeDue(height: bigint): Claim[] {
    const due = [...this.#claims].filter(([, { settleHeight }]) => settleHeight <= height);
    return due
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([key, claim]) => {
        this.#writtenClaims.add(key);
        this.#claims.delete(key);
        return claim;
      });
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
    const changed = [...this.actors.values()].map((book) =>
      book.changes((actor, before) => this.#withTerm(actor, before)),
    );
    return {
      actors: changed.flatMap(({ actors }) => actors),
      removedActors: changed.flatMap(({ removedActors }) => removedActors),
      values: [...this.#sessionChanges(), ...this.#claimChanges()],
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

  #claimChanges(): ValueChange[] {
    return [...this.#writtenClaims].sort().map((key) => {
      const claim = this.#claims.get(key);
      return { tree: 'claim', key: fromHex(key), value: claim === undefined ? null : encodeClaim(claim) };
    });
  }
}
