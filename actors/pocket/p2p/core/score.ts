import { BoundedMap } from '#runtime/util/bounded-map.ts';

/** The weight at which a violation leads to a ban if it is repeated within one half-life. */
const TWICE = 67;

/**
 * Protocol violations and their weights. A peer is banned temporarily at BAN_SCORE. Scores halve every HALF_LIFE_MS, so
 * an honest peer soon recovers. Weight 0 means counted, but no evidence of malice.
 */
const OFFENCES = {
  /** A failed or abandoned libp2p handshake. The peer id is not known yet. */
  upgrade_failed: 0,
  /** More half-open connections from one host than allowed. */
  too_many_pending: 0,
  /** More connections than p2p.max_connections. */
  too_many_connections: 0,
  /** More concurrent streams of one protocol than a peer needs. */
  too_many_streams: 10,
  /** The peer did not send a hello in time. */
  handshake_timeout: 0,
  /** Another network or version: useless, but not malicious. */
  wrong_network: 0,
  wrong_version: 0,
  observers_full: 0,
  /** This node failed while it checked a hello. */
  hello_unchecked: 0,
  hello_malformed: TWICE,
  certificate_invalid: 25,
  /** Either clock may be wrong, and a ban would outlast its correction. */
  certificate_expired: 0,
  frame_malformed: TWICE,
  frame_too_large: TWICE,
  /** A frame was not completed in time. Its stream is reset, but the cause may be a congested link. */
  frame_timeout: 0,
  /** Consensus messages from a peer without a certificate. */
  message_unproven: TWICE,
  /** Consensus messages from a non-validator. It may be a validator at a height that this node has not reached. */
  message_observer: 0,
  consensus_rate: 1,
  /** Tree frames above the rate limit. */
  tree_rate: 1,
  gossip_malformed: 25,
  /** Transactions that fail the stateless checks. */
  gossip_worthless: 25,
  /** A checkpoint vote that is malformed, forged or false. */
  checkpoint_invalid: 25,
  /** Gossip above the rate limit. It is dropped, but the peer may only be forwarding it. */
  gossip_rate: 0,
  /** A malformed peer exchange request, or a response with an invalid entry. */
  peers_malformed: 25,
  sync_malformed: TWICE,
  sync_before_handshake: 10,
  /**
   * A sync stream without a request, or an unread response or announcement. A peer that freezes has too few streams to
   * be banned for it.
   */
  sync_idle: 10,
  /** Sync requests above the rate limit. The peer gets a busy response. */
  sync_rate: 0,
  /** A response that does not match the request. */
  sync_answer: 25,
  /** A block, certificate, header or snapshot that is provably false. */
  sync_lie: TWICE,
  /** Block announcements above the rate limit. The subscription is closed and opened again. */
  announce_rate: 25,
} as const;
export type Violation = keyof typeof OFFENCES;

/** The most peers for which a score, or the state of a rate limit, is kept. */
export const MAX_TRACKED_PEERS = 1_024;

const BAN_SCORE = 100;
const BAN_MS = 60_000;
const HALF_LIFE_MS = 60_000;

interface Entry {
  score: number;
  atMs: number;
  bannedUntilMs: number;
}

/** Scores of at most `maxPeers` peers. The peer with the oldest last violation is evicted first. */
export class PeerScores {
  readonly #entries: BoundedMap<string, Entry>;

  constructor(maxPeers: number) {
    this.#entries = new BoundedMap(maxPeers);
  }

  /** Records a violation. Returns true if it caused a ban. */
  penalize(peer: string, offence: Violation, nowMs: number): boolean {
    const weight = OFFENCES[offence];
    if (weight === 0) return false;
    const entry = this.#decayed(peer, nowMs);
    entry.score += weight;
    this.#entries.setNewest(peer, entry);
    if (entry.score < BAN_SCORE) return false;
    entry.score = 0;
    entry.bannedUntilMs = nowMs + BAN_MS;
    return true;
  }

  isBanned(peer: string, nowMs: number): boolean {
    const entry = this.#entries.get(peer);
    return entry !== undefined && entry.bannedUntilMs > nowMs;
  }

  scoreOf(peer: string, nowMs: number): number {
    return this.#decayed(peer, nowMs).score;
  }

  listBans(nowMs: number): { peer: string; leftMs: number }[] {
    const all = [...this.#entries].map(([peer, { bannedUntilMs }]) => ({ peer, leftMs: bannedUntilMs - nowMs }));
    return all.filter(({ leftMs }) => leftMs > 0);
  }

  /** Clears the peer's score and ban. */
  forgive(peer: string): void {
    this.#entries.delete(peer);
  }

  #decayed(peer: string, nowMs: number): Entry {
    const entry = this.#entries.get(peer) ?? { score: 0, atMs: nowMs, bannedUntilMs: 0 };
    entry.score *= 0.5 ** (Math.max(0, nowMs - entry.atMs) / HALF_LIFE_MS);
    entry.atMs = nowMs;
    return entry;
  }
}
