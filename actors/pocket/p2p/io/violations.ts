import type { Logger } from 'pino';
import type { Clock } from '#runtime/clock.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import { MAX_TRACKED_PEERS, PeerScores, type Violation } from '../core/score.ts';
import type { RuleBook } from './connections/rule-book.ts';
import type { P2pMetrics } from './metrics.ts';

/** Counts protocol violations and bans peers that repeat them. */
export class ViolationTracker {
  readonly #clock: Clock;
  readonly #log: Logger;
  readonly #metrics: P2pMetrics;
  readonly #ruleBook: RuleBook;
  readonly #banned: (peer: string) => void;
  readonly #scores = new PeerScores(MAX_TRACKED_PEERS);
  /** Refusals that were already logged. */
  readonly #logged = new BoundedMap<string, true>(MAX_TRACKED_PEERS);

  /** The network IDs of the peers whose last hello named another network. */
  readonly #otherNetworks = new BoundedMap<string, string>(MAX_TRACKED_PEERS);

  /** @param banned called when a peer is banned */
  constructor(clock: Clock, log: Logger, metrics: P2pMetrics, ruleBook: RuleBook, banned: (peer: string) => void) {
    this.#clock = clock;
    this.#log = log;
    this.#metrics = metrics;
    this.#ruleBook = ruleBook;
    this.#banned = banned;
  }

  /** @param peer a peer id, or a host whose peer id is not known yet */
  count(peer: string, offence: Violation, error?: unknown): void {
    this.#metrics.violations.inc({ reason: offence });
    this.#log.debug({ peer, offence, reason: (error as Error | undefined)?.message }, 'protocol violation');
    if (!this.#scores.penalize(peer, offence, this.#clock.monotonicMs())) return;
    this.#metrics.bans.inc();
    this.#log.warn({ peer, offence }, 'banned peer for one minute after repeated protocol violations');
    this.#banned(peer);
  }

  /** True if the peer is banned for its score or by the operator. */
  isBanned(peer: string): boolean {
    return this.#scores.isBanned(peer, this.#clock.monotonicMs()) || this.#ruleBook.isBanned(peer);
  }

  scoreOf(peer: string): number {
    return this.#scores.scoreOf(peer, this.#clock.monotonicMs());
  }

  /** The peers that are banned for their score. */
  listBans(): { peer: string; leftMs: number }[] {
    return this.#scores.listBans(this.#clock.monotonicMs());
  }

  forgive(peer: string): void {
    this.#scores.forgive(peer);
  }

  /** @param otherNetwork the network ID in the peer's hello, if it is not this node's */
  noteNetwork(peerId: string, otherNetwork: string | undefined): void {
    if (otherNetwork === undefined) this.#otherNetworks.delete(peerId);
    else this.#otherNetworks.set(peerId, otherNetwork);
  }

  otherNetworkOf(peerId: string): string | undefined {
    return this.#otherNetworks.get(peerId);
  }

  /** Logs a refusal only once, because a refused peer keeps reconnecting. */
  logRefusal(text: string, refusal: { peerId: string; code: string; reason: string }): void {
    const key = `${text} ${refusal.peerId} ${refusal.code}`;
    if (this.#logged.has(key)) return;
    this.#logged.set(key, true);
    this.#log.warn(refusal, text);
  }
}
