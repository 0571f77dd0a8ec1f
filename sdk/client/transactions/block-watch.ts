import { onAbort, type Signal, sleep } from '#api/client/abort.ts';
import type { Connection } from '#api/client/connection.ts';
import { MAX_PAUSE_MS } from '#api/client/core/failover.ts';
import { isBusy, isOutage, MAX_TIMER_MS, retryAfterMs } from '#api/client/errors.ts';
import { type BlockHashes, listTxHashes, MAX_HASH_BLOCKS } from '#api/routes/blocks.ts';
import { type CommittedTx, listBlockTxs } from '#api/routes/transactions/transactions.ts';
import type { Pause } from './core/following.ts';

const POLL_MS = 200;
/** What a node asks for when it is busy. A transport or a proxy may omit the header. */
const BUSY_MS = 1_000;
/** Up to this many transactions are polled singly, which costs less than the hashes of large blocks. */
const MAX_UNSHARED = 8;
/** A transaction that is further behind the others is looked up singly, so that it does not hold them up. */
const MAX_LAG_BLOCKS = 16;
/** A page of a block is read instead of single transactions, if it has at least MIN_PER_PAGE of the client's. */
const PAGE_SIZE = 100;
const MIN_PER_PAGE = 4;

interface Waiter {
  readonly hash: string;
  /** No block up to this one has the transaction. */
  height: number;
  readonly untilHeight: number;
  readonly wake: (committed?: CommittedTx) => void;
}

const watches = new WeakMap<Connection, BlockWatch>();

/**
 * The pauses between the polls of a client's transactions. If there are many, one poll of the new blocks serves all.
 * Invariant: it never reports a transaction as absent. A block that it misses only delays the caller's next look-up.
 */
export class BlockWatch {
  readonly #node: Connection;
  readonly #waiters = new Set<Waiter>();
  #followed = 0;
  /** Set while there are waiters. */
  #polling: AbortController | undefined;

  private constructor(node: Connection) {
    this.#node = node;
  }

  static of(node: Connection): BlockWatch {
    if (!watches.has(node)) watches.set(node, new BlockWatch(node));
    return watches.get(node)!;
  }

  get isShared(): boolean {
    return this.#followed > MAX_UNSHARED;
  }

  /** Counts a transaction while it is polled, or is being broadcast and will be polled next. */
  follow<T>(work: () => Promise<T>): Promise<T> {
    this.#followed++;
    return work().finally(() => this.#followed--);
  }

  /** Resolves when the transaction is worth another look-up, or with the transaction itself. @throws ABORTED */
  async pause(hash: string, pause: Pause, signal: Signal | undefined): Promise<CommittedTx | undefined> {
    const { searchedTo, untilHeight, error } = pause;
    const maxMs = Math.min(MAX_TIMER_MS, Math.max(POLL_MS, pause.maxMs));
    if (searchedTo === null || !this.isShared) return void (await sleep(Math.min(maxMs, pauseMsAfter(error)), signal));
    return new Promise((resolve, reject) => {
      const stopWatching = onAbort(signal, (aborted) => {
        reject(aborted);
        wake();
      });
      const wake = (committed?: CommittedTx): void => {
        clearTimeout(timer);
        stopWatching();
        this.#remove(waiter);
        resolve(committed);
      };
      const waiter = { hash, height: Number(searchedTo), untilHeight: Number(untilHeight ?? Infinity), wake };
      const timer = setTimeout(wake, maxMs);
      this.#waiters.add(waiter);
      if (this.#polling === undefined) void this.#run();
    });
  }

  #remove(waiter: Waiter): void {
    if (!this.#waiters.delete(waiter) || this.#waiters.size > 0) return;
    this.#polling?.abort();
    this.#polling = undefined;
  }

  async #run(): Promise<void> {
    this.#polling = new AbortController();
    const { signal } = this.#polling;
    for (let failure: unknown; !signal.aborted;) {
      failure = await sleep(pauseMsAfter(failure), signal)
        .then(() => this.#poll(signal))
        .catch((error: unknown) => error);
      // Single look-ups would only add to an outage. But they may work where a proxy refuses this route.
      if (failure !== undefined && !isOutage(failure) && !signal.aborted) for (const { wake } of this.#waiters) wake();
    }
  }

  async #poll(signal: Signal): Promise<void> {
    const highest = [...this.#waiters].reduce((most, { height }) => Math.max(most, height), 0);
    for (const { height, wake } of this.#waiters) if (height < highest - MAX_LAG_BLOCKS) wake();
    // One that comes during the request may need earlier blocks.
    const waiters = [...this.#waiters];
    const from = 1 + waiters.reduce((least, { height }) => Math.min(least, height), highest);
    const blocks = await this.#node.call(listTxHashes, { from, to: from + MAX_HASH_BLOCKS - 1 }, { signal });
    const byHash = new Map<string, Waiter[]>();
    for (const waiter of waiters) byHash.set(waiter.hash, [...(byHash.get(waiter.hash) ?? []), waiter]);
    await Promise.all(blocks.flatMap((block) => this.#reportBlock(block, byHash)));
    for (const waiter of waiters) {
      waiter.height = Math.max(waiter.height, blocks.at(-1)?.height ?? 0);
      if (waiter.height >= waiter.untilHeight) waiter.wake();
    }
  }

  /** Wakes the waiters whose transactions are in the block. */
  #reportBlock({ height, hashes }: BlockHashes, byHash: ReadonlyMap<string, Waiter[]>): Promise<void>[] {
    return Array.from({ length: Math.ceil(hashes.length / PAGE_SIZE) }, async (_, index) => {
      const found = hashes.slice(index * PAGE_SIZE, (index + 1) * PAGE_SIZE).flatMap((hash) => byHash.get(hash) ?? []);
      const transactions = found.length < MIN_PER_PAGE ? [] : await this.#readPage(height, index + 1);
      for (const { hash, wake } of found) wake(transactions.find(({ tx }) => tx.hash === hash));
    });
  }

  /** Empty after a failure. */
  async #readPage(height: number, page: number): Promise<CommittedTx[]> {
    const request = { height, page, per_page: PAGE_SIZE, sort: 'asc' } as const;
    return (await this.#node.call(listBlockTxs, request, { retries: 1 }).catch(() => null))?.transactions ?? [];
  }
}

/** The pause before the next poll. It is random after a busy node, so that the polls do not return together. */
function pauseMsAfter(error: unknown): number {
  if (!isBusy(error)) return POLL_MS;
  return Math.min(MAX_PAUSE_MS, Math.max(BUSY_MS, retryAfterMs(error))) * (1 + Math.random() / 2);
}
