import type { Logger } from 'pino';
import { type HashList, hexHashes } from '#chain/encoding/hash-list.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import type { Clock } from '#runtime/clock.ts';
import type { Mempool } from './core/mempool/mempool.ts';
import type { UtilityMetrics } from './metrics.ts';
import { type DeliveryStatus, DROP_REASONS, type DropReason, type PendingCause } from './protocol.ts';

const CHECK_MS = 5_000;
/** A transaction is overdue after a minute, or after ten block intervals if that is longer. */
const MIN_OVERDUE_MS = 60_000;
const OVERDUE_BLOCKS = 10;
/** After this share of that time without a block, the last block no longer explains why they wait. */
const STALL_SHARE = 1 / 6;
/** Health reports dropped transactions until none was dropped for this long. */
const DROPS_REPORTED_MS = 600_000;
/** Hashes in one log line. */
const LOGGED_HASHES = 16;

interface MonitorOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: UtilityMetrics;
  readonly mempool: Mempool;
  readonly emptyBlockIntervalMs: number;
}

/** Reports the transactions that this node has accepted from clients, and that stay pending or are dropped. */
export class DeliveryMonitor {
  readonly #options: MonitorOptions;
  /** The mempool's arrival count at each recent check, oldest first. This spares a timestamp per transaction. */
  readonly #arrivals: number[] = [];
  readonly #overdueChecks: number;
  #overdue: DeliveryStatus['overdue'] = null;
  #hasNewBlock = false;
  #checksWithoutBlock = 0;
  readonly #dropped = new Map<DropReason, number>();
  #lastDropMs = 0;
  #cancelCheck = (): void => undefined;

  constructor(options: MonitorOptions) {
    this.#options = options;
    this.#overdueChecks = Math.ceil(Math.max(MIN_OVERDUE_MS, OVERDUE_BLOCKS * options.emptyBlockIntervalMs) / CHECK_MS);
    // An alert on the increase would miss a series that appears with its first drop.
    for (const reason of DROP_REASONS) options.metrics.acceptedDropped.inc({ reason }, 0);
  }

  get status(): DeliveryStatus {
    return { overdue: this.#overdue, dropped: [...this.#dropped] };
  }

  start(): void {
    this.#cancelCheck = this.#options.clock.after(CHECK_MS, () => {
      this.#check();
      this.start();
    });
  }

  stop(): void {
    this.#cancelCheck();
  }

  onBlock(): void {
    this.#hasNewBlock = true;
  }

  /** @param hashes of accepted transactions that left the mempool without being committed */
  onDropped(reason: DropReason, hashes: HashList): void {
    const transactions = hashes.length / HASH_BYTES;
    if (transactions === 0) return;
    const { clock, log, metrics } = this.#options;
    metrics.acceptedDropped.inc({ reason }, transactions);
    // Another transaction has achieved the same, as when several validators report one double sign.
    if (reason === 'superseded') return;
    this.#dropped.set(reason, (this.#dropped.get(reason) ?? 0) + transactions);
    this.#lastDropMs = clock.monotonicMs();
    const fields = { reason, transactions, hashes: hexHashes(hashes.subarray(0, LOGGED_HASHES * HASH_BYTES)) };
    log.warn(fields, 'accepted transactions were dropped before they were committed');
  }

  #check(): void {
    const { clock, log, metrics, mempool } = this.#options;
    if (clock.monotonicMs() - this.#lastDropMs >= DROPS_REPORTED_MS) this.#dropped.clear();
    this.#checksWithoutBlock = this.#hasNewBlock ? 0 : this.#checksWithoutBlock + 1;
    this.#hasNewBlock = false;
    this.#arrivals.push(mempool.offers.arrivals);
    if (this.#arrivals.length <= this.#overdueChecks) return;
    const overdue = this.#findOverdue(this.#arrivals.shift()!);
    metrics.overdue.set(overdue?.transactions ?? 0);
    if (overdue === null && this.#overdue !== null) log.info('no accepted transaction is overdue any more');
    if (overdue !== null && overdue.cause !== this.#overdue?.cause)
      log.warn(overdue, 'accepted transactions are still pending');
    this.#overdue = overdue;
  }

  #findOverdue(arrivals: number): DeliveryStatus['overdue'] {
    const { mempool } = this.#options;
    const { funded, unfunded } = mempool.journaledAmongFirst(arrivals);
    const transactions = funded.length + unfunded.length;
    if (transactions === 0) return null;
    const isWaitingForRoom = mempool.offers.isLastBlockFull || funded.every((entry) => mempool.offers.isQueued(entry));
    let cause: PendingCause = isWaitingForRoom ? 'blocks_full' : 'not_proposed';
    if (this.#checksWithoutBlock >= this.#overdueChecks * STALL_SHARE) cause = 'no_blocks';
    if (funded.length === 0) cause = 'unfunded';
    return { transactions, seconds: (this.#overdueChecks * CHECK_MS) / 1_000, cause };
  }
}
