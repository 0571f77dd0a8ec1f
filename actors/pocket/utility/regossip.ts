import { toHex } from '#chain/encoding/hex.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import type { Clock } from '#runtime/clock.ts';
import type { BatchAdmitter } from './batch-admitter.ts';
import type { Entry } from './core/mempool/entry-store.ts';
import type { UtilityMetrics } from './metrics.ts';
import type { PendingTransactions } from './pending-transactions.ts';

/** Time for gossip with a new peer to start, and for more peers to connect. */
const SETTLE_MS = 2_000;
/** Anyone can connect, so connections cause at most one repeat in this time. */
const CONNECT_INTERVAL_MS = 15_000;
/** How much longer than the block interval it takes to check for a block. A failed round takes less. */
const IDLE_CHECK_MS = 5_000;
/** A backlog is sent in steps: at most a megabyte a second, a quarter of what peers accept. */
const STEP_MS = 500;
const STEP_BYTES = 512 * 1024;

/**
 * Gossips pending transactions again when `OfferSchedule` says so. Every node does that for its whole mempool, so a
 * transaction continues from the last node that it has reached. A node forwards only what it newly admits, so a repeat
 * ends at the peers that have the transaction, and no peer can make another one repeat anything.
 */
export class Regossip {
  readonly #clock: Clock;
  readonly #pending: PendingTransactions;
  readonly #admitter: BatchAdmitter;
  readonly #metrics: UtilityMetrics;
  /** Hex addresses. */
  #peers: ReadonlySet<string> = new Set();
  #nextConnectMs = 0;
  #cancelConnect: (() => void) | null = null;
  #cancelPause: (() => void) | null = null;
  #cancelIdleCheck: (() => void) | null = null;
  /** The checks in a row that found transactions waiting, since the last block. */
  #idleChecks = 0;

  constructor(clock: Clock, pending: PendingTransactions, admitter: BatchAdmitter, metrics: UtilityMetrics) {
    this.#clock = clock;
    this.#pending = pending;
    this.#admitter = admitter;
    this.#metrics = metrics;
  }

  /**
   * Repeats are counted in blocks, and a validator that lacks a transaction may make none for the empty interval. If
   * that is long, transactions are also repeated at the second check without a block, the fourth, the eighth and so on.
   */
  watchIdleChain(genesis: Genesis): void {
    const periodMs = genesis.blockInterval_ms + IDLE_CHECK_MS;
    if (genesis.emptyBlockInterval_ms <= periodMs) return;
    this.#cancelIdleCheck = this.#clock.after(periodMs, () => {
      const { mempool } = this.#pending;
      this.#idleChecks = mempool.hasUrgent ? this.#idleChecks + 1 : 0;
      if (this.#idleChecks > 1 && Number.isInteger(Math.log2(this.#idleChecks))) {
        mempool.offers.onIdle();
        this.#sendDue();
      }
      this.watchIdleChain(genesis);
    });
  }

  onBlock(): void {
    this.#idleChecks = 0;
    this.#sendDue();
  }

  onPeersChanged(addresses: readonly Uint8Array[]): void {
    const before = this.#peers;
    this.#peers = new Set(addresses.map(toHex));
    if (this.#cancelConnect !== null || this.#peers.isSubsetOf(before)) return;
    const delayMs = Math.max(SETTLE_MS, this.#nextConnectMs - this.#clock.monotonicMs());
    this.#cancelConnect = this.#clock.after(delayMs, () => {
      this.#cancelConnect = null;
      this.#nextConnectMs = this.#clock.monotonicMs() + CONNECT_INTERVAL_MS;
      this.#pending.mempool.offers.onPeerConnected();
      this.#sendDue();
    });
  }

  #sendDue(): void {
    if (this.#cancelPause !== null || this.#pending.isCatchingUp) return;
    const { mempool } = this.#pending;
    const due = mempool.dueForOffer();
    if (due.length === 0) return;
    let bytes = 0;
    const fits = (entry: Entry): boolean => {
      const hasRoom = bytes < STEP_BYTES;
      bytes += mempool.store.lengthOf(entry);
      return hasRoom;
    };
    const entries = mempool.offers.offer(due, fits);
    if (this.#admitter.gossip(mempool.store.toList(entries), true)) this.#metrics.regossiped.inc(entries.length);
    this.#cancelPause = this.#clock.after(STEP_MS, () => {
      this.#cancelPause = null;
      this.#sendDue();
    });
  }

  stop(): void {
    this.#cancelConnect?.();
    this.#cancelPause?.();
    this.#cancelIdleCheck?.();
  }
}
