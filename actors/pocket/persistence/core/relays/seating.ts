import { compareBytes, toHex } from '#chain/encoding/hex.ts';
import { hasRule } from '#chain/governance/versions.ts';
import type { RelayRules } from '#chain/relays/relay-rules.ts';
import { applicationSessionId, assignSeats, rankServicers } from '#chain/relays/session.ts';
import { sessionRules } from '#chain/relays/session-rules.ts';
import { ACTOR_APP, ACTOR_FISHERMAN, type Actor, termAt } from '#chain/state/actor.ts';
import { listsAddress } from '#chain/state/param-value.ts';
import type { ClaimId } from '#chain/state/relays/claim.ts';
import type { SessionStart } from '#chain/state/relays/session-start.ts';
import type { BranchState } from './branch-state.ts';
import type { Assignments, Lines } from './relay-state.ts';

/** Assigns servicers and fishermen to the applications of one session. */
export class Seating {
  readonly #state: BranchState;
  readonly #start: SessionStart;
  readonly #rules: RelayRules;
  /** By actor type. */
  readonly #known = new Map<number, Lines>();
  /** The results of `seatedFor`. All servicers of a session claim at about the same height. */
  readonly #seats = new Map<string, readonly Uint8Array[]>();

  /** @param network the network's rules at any height */
  constructor(state: BranchState, start: SessionStart, network: RelayRules) {
    this.#state = state;
    this.#start = start;
    this.#rules = sessionRules(start, network);
  }

  /** The application, if it was staked for the service when the session began. */
  application(address: Uint8Array, service: string): Actor | undefined {
    const actor = this.#state.actor({ type: ACTOR_APP, address });
    return actor !== undefined && termAt(actor, this.#start.height).chains.includes(service) ? actor : undefined;
  }

  /** The addresses of an application's servicers or fishermen. */
  seated(type: number, application: Actor, service: string): Uint8Array[] {
    const lines = this.#lines(type);
    const line = lines.get(service);
    if (line === undefined) return [];
    const { geoZone } = termAt(application, this.#start.height);
    const near = geoZone === undefined ? undefined : lines.get(lineName(service, geoZone));
    const seats = type === ACTOR_FISHERMAN ? this.#rules.fishermenPerSession : this.#rules.servicersPerSession;
    return assignSeats(line, applicationSessionId(this.#start, service, application), seats, near);
  }

  /** Like `seated`, by the application's address. Empty if it was not staked for the service. */
  seatedFor(type: number, { application, service }: ClaimId): readonly Uint8Array[] {
    const name = `${type}/${toHex(application)}/${service}`;
    const known = this.#seats.get(name);
    if (known !== undefined) return known;
    const actor = this.application(application, service);
    const seats = actor === undefined ? [] : this.seated(type, actor, service);
    this.#seats.set(name, seats);
    return seats;
  }

  /** What each fisherman samples. It reads all applications, once per session, so no block may depend on it. */
  assignments(): Assignments {
    const { height } = this.#start;
    const known = this.#state.committed.assignments.get(height);
    if (known !== undefined) return known;
    const assignments = new Map<string, { application: Uint8Array; service: string }[]>();
    for (const actor of this.#state.actorsOfType(ACTOR_APP).sort((a, b) => compareBytes(a.address, b.address))) {
      for (const service of termAt(actor, height).chains.toSorted()) {
        for (const fisherman of this.seated(ACTOR_FISHERMAN, actor, service)) {
          assignments.getOrInsert(toHex(fisherman), []).push({ application: actor.address, service });
        }
      }
    }
    if (this.#state.isFinal(this.#start)) this.#state.committed.assignments.set(height, assignments);
    return assignments;
  }

  /**
   * The rankings are computed once, because the block before the session fixes their members. Until that block is
   * committed they are not shared: two proposals of one validator have the same beacon, but may have different members.
   */
  #lines(type: number): Lines {
    const name = `${type}/${this.#start.height}`;
    const lines = this.#known.get(type) ?? this.#state.committed.lines.get(name) ?? this.#rank(type);
    this.#known.set(type, lines);
    if (this.#state.isFinal(this.#start)) this.#state.committed.lines.set(name, lines);
    return lines;
  }

  #rank(type: number): Lines {
    const { height, seed } = this.#start;
    const members = this.#state
      .actorsOfType(type)
      .filter((actor) => termAt(actor, height).chains.length > 0 && this.#isAllowed(actor));
    const lines = new Map<string, Uint8Array[]>();
    for (const actor of rankServicers(seed, members)) {
      const { chains, geoZone } = termAt(actor, height);
      for (const service of chains) {
        lines.getOrInsert(service, []).push(actor.address);
        if (geoZone !== undefined) lines.getOrInsert(lineName(service, geoZone), []).push(actor.address);
      }
    }
    return lines;
  }

  /** A fisherman that is taken off the list keeps its stake, but joins no later session. */
  #isAllowed({ type, address }: Actor): boolean {
    const { version, params } = this.#rules;
    return (
      type !== ACTOR_FISHERMAN || !hasRule(version, 'reports') || listsAddress(params, 'fisherman_allow_list', address)
    );
  }
}

/** The key of the part of a service's ranking that is in one zone. */
function lineName(service: string, geoZone: string): string {
  return `${service}/${geoZone}`;
}
