import { CodedError } from '../../../../../runtime/errors.ts';
import { equalBytes, toHex } from '../../../chain/encoding/hex.ts';
import type { RelayRules } from '../../../chain/relays/relay-rules.ts';
import { assignSeats, rankServicers, sessionId, sessionStartedAt } from '../../../chain/relays/session.ts';
import { sessionRules } from '../../../chain/relays/session-rules.ts';
import {
  ACTOR_APP,
  ACTOR_FISHERMAN,
  ACTOR_SERVICER,
  type Actor,
  NO_HEIGHT,
  termAt,
} from '../../../chain/state/actor.ts';
import { type Claim, type ClaimId, claimKey } from '../../../chain/state/claim.ts';
import type { SessionStart } from '../../../chain/state/session-start.ts';
import type { ActorKey, RelayRequest, RelayStateReply, Session, SessionRequest } from '../../protocol.ts';
import type { HeightIndex } from './height-index.ts';
import { actorMapKey, type RelayLayer } from './layer.ts';
import type { Lines, RelayState } from './relay-state.ts';

/** The relay state at one block: the committed state, overlaid with the changes of the staged blocks up to it. */
export class RelayView {
  readonly #state: RelayState;
  /** Newest first. */
  readonly #layers: readonly RelayLayer[];

  constructor(state: RelayState, layers: readonly RelayLayer[]) {
    this.#state = state;
    this.#layers = layers;
  }

  /** Returns the values that a block requested and everything that is due in it. */
  answer(
    { height, pausedSince, actors, claims }: RelayRequest,
    rules: RelayRules,
  ): Omit<RelayStateReply, 'staked' | 'beacon'> {
    const due = this.#dueClaims(height);
    const asked = claims.flatMap((place) => this.#claim(toHex(claimKey(place))) ?? []);
    const found = new Map<string, Actor>();
    const take = (actor: Actor | undefined): void => {
      if (actor !== undefined) found.set(actorMapKey(actor), actor);
    };
    for (const key of [...actors, ...due.flatMap(partiesOf)]) take(this.#actor(actorMapKey(key)));
    for (const actor of this.#dueActors(this.#state.leaving, height, ({ unstakingHeight }) => unstakingHeight))
      take(actor);
    for (const { type, height: since } of pausedSince) {
      const tooLong = this.#dueActors(this.#state.paused, since, pausedAndStaying);
      for (const actor of tooLong) if (actor.type === type) take(actor);
    }
    return {
      actors: [...found.values()],
      sessions: this.#sessions(),
      claims: [...new Set([...asked, ...due])],
      seats: claims.map((place) => this.#seats(place, rules)),
    };
  }

  /** The unsettled sessions, and the one that the block after `tip` begins, if any. */
  sessionsWithNext(rules: RelayRules, tip: { readonly height: bigint; readonly beacon: Uint8Array }): SessionStart[] {
    const next = tip.height + 1n;
    const sessions = this.#sessions();
    const begun = sessionStartedAt(next, tip.beacon, sessions.at(-1), rules);
    return begun === null || next < rules.from ? sessions : [...sessions, begun];
  }

  /**
   * The servicers of an application, with all actors as they were at the start of the session.
   * @param tip the height and beacon of this view's block
   * @throws SESSION_UNKNOWN, SESSION_APPLICATION_UNKNOWN, SESSION_EMPTY
   */
  session(
    { application: address, service, height }: SessionRequest,
    rules: RelayRules,
    tip: { readonly height: bigint; readonly beacon: Uint8Array },
  ): Session {
    const next = tip.height + 1n;
    const at = height === 0n ? next : height;
    const sessions = this.sessionsWithNext(rules, tip);
    const start = sessions.find((one) => one.height <= at && at < one.height + one.blocks);
    if (start === undefined) throw unknownSession(at, sessions[0]?.height, next);
    const application = this.#actor(actorMapKey({ type: ACTOR_APP, address }));
    if (application === undefined || !termAt(application, start.height).chains.includes(service)) {
      const message = `no application ${toHex(address)} was staked for the service ${service} when the session began at height ${start.height}`;
      throw new CodedError('SESSION_APPLICATION_UNKNOWN', message, { session: start.height });
    }
    const id = sessionId(start, service, application.publicKey);
    const seated = (type: number, seats: number): Actor[] =>
      assignSeats(this.#lines(type, start).get(service) ?? [], id, seats).map((one) =>
        // An unstaking actor stays in the state until the session's last claim is settled.
        asIn(this.#actor(actorMapKey({ type, address: one }))!, start.height),
      );
    const { servicersPerSession, fishermenPerSession } = sessionRules(start, rules);
    const servicers = seated(ACTOR_SERVICER, servicersPerSession);
    if (servicers.length === 0) {
      throw new CodedError(
        'SESSION_EMPTY',
        `no servicer was staked for ${service} when the session began at height ${start.height}`,
        {
          session: start.height,
        },
      );
    }
    const { number, blocks } = start;
    const fishermen = seated(ACTOR_FISHERMAN, fishermenPerSession);
    return {
      id,
      number,
      height: start.height,
      blocks,
      application: asIn(application, start.height),
      servicers,
      fishermen,
      params: start.params,
    };
  }

  /** The number of servicers in the claim's session, or 0 if the claimant is not one of them. */
  #seats({ servicer, application: address, service, sessionHeight }: ClaimId, rules: RelayRules): number {
    const start = this.#session(sessionHeight);
    const application = this.#actor(actorMapKey({ type: ACTOR_APP, address }));
    if (start === undefined || application === undefined) return 0;
    if (!termAt(application, sessionHeight).chains.includes(service)) return 0;
    const line = this.#lines(ACTOR_SERVICER, start).get(service) ?? [];
    const { servicersPerSession } = sessionRules(start, rules);
    const seated = assignSeats(line, sessionId(start, service, application.publicKey), servicersPerSession);
    return seated.some((one) => equalBytes(one, servicer)) ? seated.length : 0;
  }

  /** The rankings of a session. They are computed once, because the block before the session fixes their members. */
  #lines(type: number, { height, seed }: SessionStart): Lines {
    const name = `${type}/${toHex(seed)}`;
    const known = this.#state.lines.get(name);
    if (known !== undefined) return known;
    const serving = [...this.#all(type)].filter((actor) => termAt(actor, height).chains.length > 0);
    const lines = new Map<string, Uint8Array[]>();
    for (const actor of rankServicers(seed, serving)) {
      for (const service of termAt(actor, height).chains) {
        const line = lines.get(service);
        if (line === undefined) lines.set(service, [actor.address]);
        else line.push(actor.address);
      }
    }
    this.#state.lines.set(name, lines);
    return lines;
  }

  *#all(type: number): Generator<Actor> {
    const names = new Set([...this.#state.actors.keys(), ...this.#layers.flatMap(({ actors }) => [...actors.keys()])]);
    for (const name of names) {
      const actor = this.#actor(name);
      if (actor?.type === type) yield actor;
    }
  }

  #actor(name: string): Actor | undefined {
    for (const { actors } of this.#layers) {
      const actor = actors.get(name);
      if (actor !== undefined) return actor ?? undefined;
    }
    return this.#state.actors.get(name);
  }

  #claim(key: string): Claim | undefined {
    for (const { claims } of this.#layers) {
      const claim = claims.get(key);
      if (claim !== undefined) return claim ?? undefined;
    }
    return this.#state.claims.get(key);
  }

  #session(height: bigint): SessionStart | undefined {
    return this.#sessions().find((one) => one.height === height);
  }

  /** In ascending order of height. There are only a few. */
  #sessions(): SessionStart[] {
    const all = new Map<bigint, SessionStart | null>(this.#state.sessions);
    for (const { sessions } of [...this.#layers].reverse()) for (const [height, one] of sessions) all.set(height, one);
    return [...all.values()].filter((one) => one !== null).sort((a, b) => (a.height < b.height ? -1 : 1));
  }

  #dueActors(agenda: HeightIndex, height: bigint, heightOf: (actor: Actor) => bigint): Actor[] {
    const names = new Set([...agenda.upTo(height), ...this.#layers.flatMap(({ actors }) => [...actors.keys()])]);
    const all = [...names].map((name) => this.#actor(name)).filter((actor) => actor !== undefined);
    return all.filter((actor) => heightOf(actor) !== NO_HEIGHT && heightOf(actor) <= height);
  }

  #dueClaims(height: bigint): Claim[] {
    const keys = new Set([
      ...this.#state.settling.upTo(height),
      ...this.#layers.flatMap(({ claims }) => [...claims.keys()]),
    ]);
    const all = [...keys].map((key) => this.#claim(key)).filter((claim) => claim !== undefined);
    return all.filter(({ settleHeight }) => settleHeight <= height);
  }
}

/** The height at which an actor was paused, unless it is unstaking. */
function pausedAndStaying({ pausedHeight, unstakingHeight }: Actor): bigint {
  return unstakingHeight === NO_HEIGHT ? pausedHeight : NO_HEIGHT;
}

function partiesOf({ servicer, application }: Claim): ActorKey[] {
  return [
    { type: ACTOR_SERVICER, address: servicer },
    { type: ACTOR_APP, address: application },
  ];
}

/** An actor as it was when a session began. */
function asIn(actor: Actor, session: bigint): Actor {
  const { chains, stake, gateways } = termAt(actor, session);
  return { ...actor, chains, stakedAmount: stake, gateways };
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
