import { idOf, type PeerAddress } from './address.ts';

/** How many peers are wanted: known, connected, and followed. */
export interface Targets {
  readonly known: number;
  readonly established: number;
  readonly active: number;
}

/** Peers of the operator's: so many of them are followed and connected, whatever else there is. */
export interface Group {
  readonly peers: readonly PeerAddress[];
  readonly hot: number;
  readonly warm: number;
  readonly advertise: boolean;
}

/**
 * cold: known only; dialling: being connected; warm: connected and alive; hot: its chain is followed, its blocks are fetched, and
 * it is offered transactions.
 */
export type Phase = 'cold' | 'dialling' | 'warm' | 'hot';

interface Known {
  readonly address: PeerAddress;
  phase: Phase;
  /** Others may be told of it. */
  advertise: boolean;
  /** A peer that connected by itself: where it can be dialled nobody knows. */
  readonly isInbound: boolean;
  /** It answered once. */
  proven: boolean;
  failures: number;
  /** Left alone until then. */
  rest_ms: number;
  /** Of its phase. */
  since_ms: number;
}

/** `leave`: the connection ends in good order. */
export interface Action {
  readonly do: 'dial' | 'heat' | 'leave';
  readonly peer: PeerAddress;
}

/** Waits after failures double from the first to the last. */
const FIRST_REST_ms = 5_000;
const LONGEST_REST_ms = 160_000;
const SPREAD_ms = 2_000;
const FAILURES_MAX = 5;
/** A connection that lasted so long makes up for earlier failures. */
const GOOD_ms = 120_000;
const DIALS_AT_ONCE = 16;
/** One in five peers is replaced by another after so long, or the first that were found would be the only ones ever. */
const CHURN_ms = 3_300_000;
const CHURNED_PART = 5;

/** Decides which peers are dialled, followed and given up. It only decides: time and randomness are given to it. */
export class Governor {
  readonly #targets: Targets;
  readonly #firstRest_ms: number;
  readonly #known = new Map<string, Known>();
  #groups: readonly Group[] = [];
  #churn_ms: number;

  constructor(targets: Targets, now_ms: number, firstRest_ms = FIRST_REST_ms) {
    this.#targets = targets;
    this.#firstRest_ms = firstRest_ms;
    this.#churn_ms = now_ms + CHURN_ms;
  }

  /** The operator's peers, as their names resolve now. */
  setLocal(groups: readonly Group[], now_ms: number): void {
    this.#groups = groups;
    for (const { peers, advertise } of groups) for (const peer of peers) this.#add(peer, advertise, now_ms, true);
  }

  /** Peers that others tell of. */
  learn(peers: readonly PeerAddress[], now_ms: number): void {
    for (const peer of peers) this.#add(peer, true, now_ms, false);
  }

  /** A peer connected to this node, and can be followed on that connection. */
  joined(peer: PeerAddress, now_ms: number): void {
    const fresh = { advertise: false, isInbound: true, proven: false, failures: 0, rest_ms: 0 };
    this.#known.set(idOf(peer), { ...fresh, address: peer, phase: 'warm', since_ms: now_ms });
  }

  connected(peer: PeerAddress, now_ms: number): void {
    const known = this.#known.get(idOf(peer));
    if (!known) return;
    known.proven = true;
    this.#enter(known, 'warm', now_ms);
  }

  /**
   * A dial failed, or a connection ended.
   * @param fraction random, in [0, 1)
   * @param least_ms how long it is left alone at least
   */
  ended(peer: PeerAddress, now_ms: number, fraction: number, least_ms = 0): void {
    const known = this.#known.get(idOf(peer));
    // A cold one was left on purpose, and rests already.
    if (!known || known.phase === 'cold') return;
    const wasGood = known.phase !== 'dialling' && now_ms - known.since_ms >= GOOD_ms;
    known.failures = wasGood ? 1 : known.failures + 1;
    if (known.isInbound || (known.failures > FAILURES_MAX && !this.#isLocal(known))) {
      this.#known.delete(idOf(peer));
      return;
    }
    const doubled_ms = Math.min(LONGEST_REST_ms, this.#firstRest_ms * 2 ** (known.failures - 1));
    const spread_ms = Math.min(SPREAD_ms, doubled_ms / 2) * (2 * fraction - 1);
    known.rest_ms = now_ms + Math.max(least_ms, doubled_ms + spread_ms);
    this.#enter(known, 'cold', now_ms);
  }

  /** What is to be done now; it counts as done. @param random gives numbers in [0, 1) */
  decide(now_ms: number, random: () => number): readonly Action[] {
    const actions: Action[] = [];
    const act = (what: Action['do'], peers: readonly Known[], most: number): void => {
      for (const peer of peers.slice(0, Math.max(0, most))) {
        actions.push({ do: what, peer: peer.address });
        if (what === 'leave') peer.rest_ms = now_ms + LONGEST_REST_ms;
        this.#enter(peer, what === 'dial' ? 'dialling' : what === 'heat' ? 'hot' : 'cold', now_ms);
      }
    };
    for (const group of this.#groups) {
      const members = group.peers.flatMap((peer) => this.#known.get(idOf(peer)) ?? []);
      // Longest wait first: otherwise a few dead addresses take turns and the rest of the group is never tried.
      const due = rested(members, now_ms).sort((a, b) => a.rest_ms - b.rest_ms);
      act('dial', due, group.warm - members.filter(({ phase }) => phase !== 'cold').length);
      act('heat', inPhase(members, 'warm'), group.hot - inPhase(members, 'hot').length);
    }
    const others = shuffled([...this.#known.values()], random).filter((peer) => !this.#isLocal(peer));
    const inbound = others.filter((peer) => peer.isInbound);
    const outbound = others.filter((peer) => !peer.isInbound);
    if (now_ms >= this.#churn_ms) {
      this.#churn_ms = now_ms + CHURN_ms;
      const hot = inPhase(outbound, 'hot');
      const spare = outbound.length - hot.length;
      act('leave', hot, Math.min(spare, Math.ceil(hot.length / CHURNED_PART)));
    }
    const { established, active } = this.#targets;
    const up = this.list().filter(({ phase, isInbound }) => phase !== 'cold' && !isInbound).length;
    act('dial', rested(outbound, now_ms), Math.min(established - up, DIALS_AT_ONCE - this.count('dialling')));
    act('heat', inPhase(outbound, 'warm'), active - this.count('hot'));
    // Whoever comes by itself never has more than half of the places.
    act(
      'heat',
      inPhase(inbound, 'warm'),
      Math.min(active - this.count('hot'), active / 2 - inPhase(inbound, 'hot').length),
    );
    return actions;
  }

  /** True while it would be good to hear of more peers. */
  get isCurious(): boolean {
    return this.list().filter(({ isInbound }) => !isInbound).length < this.#targets.known;
  }

  /** Peers that others may be told of: they answered this node. */
  advertised(count: number, random: () => number): readonly PeerAddress[] {
    const good = [...this.#known.values()].filter((peer) => peer.advertise && peer.proven);
    return shuffled(good, random)
      .slice(0, count)
      .map(({ address }) => address);
  }

  count(phase: Phase): number {
    return inPhase([...this.#known.values()], phase).length;
  }

  list(): readonly { readonly address: PeerAddress; readonly phase: Phase; readonly isInbound: boolean }[] {
    return [...this.#known.values()];
  }

  #add(address: PeerAddress, advertise: boolean, now_ms: number, isLocal: boolean): void {
    const known = this.#known.get(idOf(address));
    if (known && isLocal) known.advertise = advertise;
    if (known || (!isLocal && !this.isCurious)) return;
    const fresh = { isInbound: false, proven: false, failures: 0, rest_ms: now_ms };
    this.#known.set(idOf(address), { ...fresh, address, advertise, phase: 'cold', since_ms: now_ms });
  }

  #enter(known: Known, phase: Phase, now_ms: number): void {
    // A connection is as old as its beginning, whatever is spoken on it.
    if (phase === 'cold' || phase === 'dialling' || known.phase === 'dialling') known.since_ms = now_ms;
    known.phase = phase;
  }

  #isLocal({ address }: Known): boolean {
    const key = idOf(address);
    return this.#groups.some(({ peers }) => peers.some((peer) => idOf(peer) === key));
  }
}

function inPhase(peers: readonly Known[], phase: Phase): Known[] {
  return peers.filter((peer) => peer.phase === phase);
}

/** Those that may be dialled. */
function rested(peers: readonly Known[], now_ms: number): Known[] {
  return peers.filter(({ phase, rest_ms }) => phase === 'cold' && rest_ms <= now_ms);
}

function shuffled<T>(values: readonly T[], random: () => number): T[] {
  return values
    .map((value) => ({ value, order: random() }))
    .sort((a, b) => a.order - b.order)
    .map(({ value }) => value);
}
