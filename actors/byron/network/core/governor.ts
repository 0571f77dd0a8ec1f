import { idOf, type PeerAddress } from './address.ts';

/** Target numbers of known, established and active peers. */
export interface Targets {
  readonly known: number;
  readonly established: number;
  readonly active: number;
}

/** A group of local roots. Its hot and warm valencies are met regardless of the global targets. */
export interface LocalRootGroup {
  readonly peers: readonly PeerAddress[];
  readonly hot: number;
  readonly warm: number;
  readonly advertise: boolean;
}

/**
 * cold: not connected. dialling: connecting. warm: connected, with keep-alive. hot: also running chain-sync, block-fetch and
 * tx-submission.
 */
export type PeerStatus = 'cold' | 'dialling' | 'warm' | 'hot';

interface Known {
  readonly address: PeerAddress;
  phase: PeerStatus;
  /** Whether it may be shared with other peers. */
  advertise: boolean;
  /** An inbound peer, whose listen address is unknown. */
  readonly isInbound: boolean;
  /** Whether a handshake with it has ever succeeded. */
  proven: boolean;
  failures: number;
  /** Earliest next dial. */
  rest_ms: number;
  /** Start of the current phase. */
  since_ms: number;
}

/** `heat` promotes a peer to hot. `leave` closes its connection gracefully. */
export interface Action {
  readonly do: 'dial' | 'heat' | 'leave';
  readonly peer: PeerAddress;
}

/** Bounds of the exponential backoff. */
const FIRST_REST_ms = 5_000;
const LONGEST_REST_ms = 160_000;
const SPREAD_ms = 2_000;
const FAILURES_MAX = 5;
/** A connection that lasts this long resets the failure count. */
const GOOD_ms = 120_000;
const DIALS_AT_ONCE = 16;
/** Churn interval. A fifth of the hot peers are replaced, so the node does not keep its first peers forever. */
const CHURN_ms = 3_300_000;
const CHURNED_PART = 5;

/** The peer selection governor: decides which peers to dial, promote and drop. Time and randomness are parameters. */
export class Governor {
  readonly #targets: Targets;
  readonly #firstRest_ms: number;
  readonly #known = new Map<string, Known>();
  #groups: readonly LocalRootGroup[] = [];
  #churn_ms: number;

  constructor(targets: Targets, now_ms: number, firstRest_ms = FIRST_REST_ms) {
    this.#targets = targets;
    this.#firstRest_ms = firstRest_ms;
    this.#churn_ms = now_ms + CHURN_ms;
  }

  /** Sets the local roots, as their names currently resolve. */
  setLocal(groups: readonly LocalRootGroup[], now_ms: number): void {
    this.#groups = groups;
    for (const { peers, advertise } of groups) for (const peer of peers) this.#add(peer, advertise, now_ms, true);
  }

  /** Adds public roots or peers from peer sharing. */
  learn(peers: readonly PeerAddress[], now_ms: number): void {
    for (const peer of peers) this.#add(peer, true, now_ms, false);
  }

  /** Adds an inbound duplex connection, over which the peer can be followed. */
  onInbound(peer: PeerAddress, now_ms: number): void {
    const fresh = { advertise: false, isInbound: true, proven: false, failures: 0, rest_ms: 0 };
    this.#known.set(idOf(peer), { ...fresh, address: peer, phase: 'warm', since_ms: now_ms });
  }

  onConnected(peer: PeerAddress, now_ms: number): void {
    const known = this.#known.get(idOf(peer));
    if (!known) return;
    known.proven = true;
    this.#enter(known, 'warm', now_ms);
  }

  /**
   * Records a failed dial or a closed connection.
   * @param fraction random, in [0, 1)
   * @param least_ms minimum time before the next dial
   */
  onDisconnected(peer: PeerAddress, now_ms: number, fraction: number, least_ms = 0): void {
    const known = this.#known.get(idOf(peer));
    // A cold peer was dropped deliberately and already has its backoff.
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

  /** Returns the actions to take now, and records them as taken. @param random returns numbers in [0, 1) */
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
    // Inbound peers never get more than half of the hot slots.
    act(
      'heat',
      inPhase(inbound, 'warm'),
      Math.min(active - this.count('hot'), active / 2 - inPhase(inbound, 'hot').length),
    );
    return actions;
  }

  /** True while fewer peers are known than the target. */
  get needsMorePeers(): boolean {
    return this.list().filter(({ isInbound }) => !isInbound).length < this.#targets.known;
  }

  /** Peers that may be shared: only those that this node has connected to. */
  advertised(count: number, random: () => number): readonly PeerAddress[] {
    const good = [...this.#known.values()].filter((peer) => peer.advertise && peer.proven);
    return shuffled(good, random)
      .slice(0, count)
      .map(({ address }) => address);
  }

  count(phase: PeerStatus): number {
    return inPhase([...this.#known.values()], phase).length;
  }

  list(): readonly { readonly address: PeerAddress; readonly phase: PeerStatus; readonly isInbound: boolean }[] {
    return [...this.#known.values()];
  }

  #add(address: PeerAddress, advertise: boolean, now_ms: number, isLocal: boolean): void {
    const known = this.#known.get(idOf(address));
    if (known && isLocal) known.advertise = advertise;
    if (known || (!isLocal && !this.needsMorePeers)) return;
    const fresh = { isInbound: false, proven: false, failures: 0, rest_ms: now_ms };
    this.#known.set(idOf(address), { ...fresh, address, advertise, phase: 'cold', since_ms: now_ms });
  }

  #enter(known: Known, phase: PeerStatus, now_ms: number): void {
    // Promotion from warm to hot does not reset the age of a connection.
    if (phase === 'cold' || phase === 'dialling' || known.phase === 'dialling') known.since_ms = now_ms;
    known.phase = phase;
  }

  #isLocal({ address }: Known): boolean {
    const key = idOf(address);
    return this.#groups.some(({ peers }) => peers.some((peer) => idOf(peer) === key));
  }
}

function inPhase(peers: readonly Known[], phase: PeerStatus): Known[] {
  return peers.filter((peer) => peer.phase === phase);
}

/** Cold peers whose backoff has expired. */
function rested(peers: readonly Known[], now_ms: number): Known[] {
  return peers.filter(({ phase, rest_ms }) => phase === 'cold' && rest_ms <= now_ms);
}

function shuffled<T>(values: readonly T[], random: () => number): T[] {
  return values
    .map((value) => ({ value, order: random() }))
    .sort((a, b) => a.order - b.order)
    .map(({ value }) => value);
}
