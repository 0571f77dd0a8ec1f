import { idOf, type PeerAddress } from '#actors/byron/peering/address.ts';
import { exponentialDelayMs } from '#runtime/util/backoff.ts';
import { shuffled } from '#runtime/util/shuffle.ts';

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
 * cold: not connected. dialling: connecting. warm: connected, with keep-alive. hot: also running chain-sync,
 * block-fetch and tx-submission.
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
  retryAtMs: number;
  /** Start of the current phase. */
  sinceMs: number;
}

/** `heat` promotes a peer to hot. `leave` closes its connection gracefully. */
export interface Action {
  readonly do: 'dial' | 'heat' | 'leave';
  readonly peer: PeerAddress;
}

/** Bounds of the exponential backoff. */
const FIRST_BACKOFF_MS = 5_000;
const MAX_BACKOFF_MS = 160_000;
const SPREAD_MS = 2_000;
/** A peer with more failures than this is forgotten, unless it is a local root. */
const FAILURES_MAX = 5;
/** A connection that lasts this long resets the failure count. */
const GOOD_MS = 120_000;
const DIALS_AT_ONCE = 16;
/** Churn interval. A fifth of the hot peers are replaced, so the node does not keep its first peers forever. */
const CHURN_MS = 3_300_000;
const CHURNED_PART = 5;

/** The peer selection governor: decides which peers to dial, promote and drop. Time and randomness are parameters. */
export class Governor {
  readonly #targets: Targets;
  readonly #firstBackoffMs: number;
  readonly #known = new Map<string, Known>();
  #groups: readonly LocalRootGroup[] = [];
  #churnMs: number;

  constructor(targets: Targets, nowMs: number, firstBackoffMs = FIRST_BACKOFF_MS) {
    this.#targets = targets;
    this.#firstBackoffMs = firstBackoffMs;
    this.#churnMs = nowMs + CHURN_MS;
  }

  /** Sets the local roots, as their names currently resolve. */
  setLocal(groups: readonly LocalRootGroup[], nowMs: number): void {
    this.#groups = groups;
    for (const { peers, advertise } of groups) for (const peer of peers) this.#add(peer, advertise, nowMs, true);
  }

  /** Adds public roots or peers from peer sharing. */
  learn(peers: readonly PeerAddress[], nowMs: number): void {
    for (const peer of peers) this.#add(peer, true, nowMs, false);
  }

  /** Adds an inbound duplex connection, over which the peer can be followed. */
  onInbound(peer: PeerAddress, nowMs: number): void {
    const fresh = { advertise: false, isInbound: true, proven: false, failures: 0, retryAtMs: 0 };
    this.#known.set(idOf(peer), { ...fresh, address: peer, phase: 'warm', sinceMs: nowMs });
  }

  onConnected(peer: PeerAddress, nowMs: number): void {
    const known = this.#known.get(idOf(peer));
    if (!known) return;
    known.proven = true;
    this.#enter(known, 'warm', nowMs);
  }

  /**
   * Records a failed dial or a closed connection.
   * @param fraction random, in [0, 1)
   * @param leastMs minimum time before the next dial
   */
  onDisconnected(peer: PeerAddress, nowMs: number, fraction: number, leastMs = 0): void {
    const known = this.#known.get(idOf(peer));
    // A cold peer was dropped deliberately and already has its backoff.
    if (!known || known.phase === 'cold') return;
    const wasGood = known.phase !== 'dialling' && nowMs - known.sinceMs >= GOOD_MS;
    known.failures = wasGood ? 1 : known.failures + 1;
    if (known.isInbound || (known.failures > FAILURES_MAX && !this.#isLocal(known))) {
      this.#known.delete(idOf(peer));
      return;
    }
    const doubledMs = exponentialDelayMs(known.failures - 1, this.#firstBackoffMs, MAX_BACKOFF_MS);
    const spreadMs = Math.min(SPREAD_MS, doubledMs / 2) * (2 * fraction - 1);
    known.retryAtMs = nowMs + Math.max(leastMs, doubledMs + spreadMs);
    this.#enter(known, 'cold', nowMs);
  }

  /** Returns the actions to take now, and records them as taken. @param random returns numbers in [0, 1) */
  decide(nowMs: number, random: () => number): readonly Action[] {
    const actions: Action[] = [];
    const act = (what: Action['do'], peers: readonly Known[], most: number): void => {
      for (const peer of peers.slice(0, Math.max(0, most))) {
        actions.push({ do: what, peer: peer.address });
        if (what === 'leave') peer.retryAtMs = nowMs + MAX_BACKOFF_MS;
        this.#enter(peer, what === 'dial' ? 'dialling' : what === 'heat' ? 'hot' : 'cold', nowMs);
      }
    };
    for (const group of this.#groups) {
      const members = group.peers.flatMap((peer) => this.#known.get(idOf(peer)) ?? []);
      // Longest wait first: otherwise a few dead addresses take turns and the rest of the group is never tried.
      const due = dueForRetry(members, nowMs).sort((a, b) => a.retryAtMs - b.retryAtMs);
      act('dial', due, group.warm - members.filter(({ phase }) => phase !== 'cold').length);
      act('heat', inPhase(members, 'warm'), group.hot - inPhase(members, 'hot').length);
    }
    const others = shuffled([...this.#known.values()], random).filter((peer) => !this.#isLocal(peer));
    const inbound = others.filter((peer) => peer.isInbound);
    const outbound = others.filter((peer) => !peer.isInbound);
    if (nowMs >= this.#churnMs) {
      this.#churnMs = nowMs + CHURN_MS;
      const hot = inPhase(outbound, 'hot');
      const spare = outbound.length - hot.length;
      act('leave', hot, Math.min(spare, Math.ceil(hot.length / CHURNED_PART)));
    }
    const { established, active } = this.#targets;
    const up = this.list().filter(({ phase, isInbound }) => phase !== 'cold' && !isInbound).length;
    act('dial', dueForRetry(outbound, nowMs), Math.min(established - up, DIALS_AT_ONCE - this.count('dialling')));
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

  #add(address: PeerAddress, advertise: boolean, nowMs: number, isLocal: boolean): void {
    const known = this.#known.get(idOf(address));
    if (known && isLocal) known.advertise = advertise;
    if (known || (!isLocal && !this.needsMorePeers)) return;
    const fresh = { isInbound: false, proven: false, failures: 0, retryAtMs: nowMs };
    this.#known.set(idOf(address), { ...fresh, address, advertise, phase: 'cold', sinceMs: nowMs });
  }

  #enter(known: Known, phase: PeerStatus, nowMs: number): void {
    // Promotion from warm to hot does not reset the age of a connection.
    if (phase === 'cold' || phase === 'dialling' || known.phase === 'dialling') known.sinceMs = nowMs;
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
function dueForRetry(peers: readonly Known[], nowMs: number): Known[] {
  return peers.filter(({ phase, retryAtMs }) => phase === 'cold' && retryAtMs <= nowMs);
}
