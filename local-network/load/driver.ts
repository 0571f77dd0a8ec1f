import { isOutage } from '#api/client/errors.ts';
import { broadcastTxsSync } from '#api/routes/transactions/broadcast.ts';
import { isAccepted } from '#chain/transactions/submission-codes.ts';
import { systemClock } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import { BlockFollower } from './block-follower.ts';
import { type TransactionStats, TransactionTracker } from './transaction-tracker.ts';
import { type SignedTransaction, TransactionSource } from './transactions.ts';

/** Transactions per request. A batch is about 150 KB and is admitted in a few ms. */
const MAX_BATCH = 250;
/** Requests in flight per node under maximum load, unless `isUnthrottled`. */
const CONCURRENCY = 2;
/** The same at a fixed rate. Latency counts from sending, so a transaction must not wait for a free connection. */
const CONCURRENCY_FIXED_RATE = 16;
/**
 * The number of uncommitted transactions that `max` maintains. More would only increase block size and latency, not
 * throughput.
 */
const MAX_OPEN_CLOSED_LOOP = 8_000;
/** The limit on uncommitted transactions at a fixed rate. Beyond it the chain cannot keep up, and the rate drops. */
const MAX_OPEN_FIXED_RATE = 20_000;
/** The interval between sends. */
const TICK_MS = 20;
/** Seconds of a fixed rate to sign in advance. */
const AHEAD_SECONDS = 2;
/** The most transactions to sign before the first is sent. */
const MAX_SIGNED_AT_START = 500;
/** The time to sign before yielding to the event loop. A fixed number of transactions would limit a fast machine. */
const SIGN_SLICE_MS = 5;
/** Signing hurries while more than this many transactions are missing from the stock. */
const SIGN_SLACK = 50;
/** The backoff after a node reports that it is full. It doubles up to the maximum. */
const BACKOFF_MS = 50;
const BACKOFF_CAP_MS = 2_000;

/** Result codes that mean "retry later" (MEMPOOL_FULL, SENDER_LIMIT). */
const LATER = new Set([212, 213]);

export interface LoadOptions {
  /** RPC URLs of the nodes. */
  readonly urls: readonly string[];
  /** Transactions per second, or `max` for as many as the chain commits. */
  readonly rate: number | 'max';
  readonly seed: Uint8Array;
  readonly networkId: string;
  readonly txWindowBlocks: number;
  /** Keep the hashes of accepted transactions. */
  readonly remember: boolean;
}

/** Optional overrides of the transaction source and of the limit on uncommitted transactions. */
export interface LoadSupply {
  /** @param height the latest known committed height */
  readonly source?: { next(height: bigint): SignedTransaction };
  /** The number of uncommitted transactions that `max` maintains. */
  readonly open?: number;
  /** With `max`, all of `open` may be in flight at once, so that the number of requests never limits the rate. */
  readonly isUnthrottled?: boolean;
}

export interface LoadStats extends TransactionStats {
  /** Transactions that were due and not sent, because too many were uncommitted. */
  readonly skipped: number;
}

interface Target {
  readonly index: number;
  readonly client: NodeClient;
  readonly follower: BlockFollower;
  inFlight: number;
  /** The earliest time of the next request, in ms. */
  resumeMs: number;
  backoffMs: number;
}

/** Sends transactions to all nodes in turn and tracks them. */
export class LoadDriver {
  readonly #options: LoadOptions;
  readonly #tracker: TransactionTracker;
  readonly #source: NonNullable<LoadSupply['source']>;
  #open: number;
  readonly #concurrency: number;
  readonly #targets: Target[];
  readonly #ahead: number;
  /** Signed but not yet sent. */
  readonly #fresh: SignedTransaction[] = [];
  /** Unanswered, or refused by a full node. These are resent byte for byte. */
  #again: SignedTransaction[] = [];
  readonly #retried: Record<string, number> = {};
  #height = 0n;
  #included = 0;
  #skipped = 0;
  /** The number of transactions that are due at this rate but not yet sent. */
  #due = 0;
  #lastMs = 0;
  #turn = 0;
  #halted = false;
  #closed = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: LoadOptions, supply: LoadSupply = {}) {
    this.#options = options;
    this.#tracker = new TransactionTracker({ remember: options.remember });
    this.#source = supply.source ?? new TransactionSource(options);
    this.#open = supply.open ?? MAX_OPEN_CLOSED_LOOP;
    const closedLoop = supply.isUnthrottled ? Math.ceil(this.#open / MAX_BATCH / options.urls.length) : CONCURRENCY;
    this.#concurrency = options.rate === 'max' ? closedLoop : CONCURRENCY_FIXED_RATE;
    this.#ahead = Math.min(this.#open, options.rate === 'max' ? Infinity : Math.ceil(options.rate * AHEAD_SECONDS));
    this.#targets = options.urls.map((url, index) => {
      // The driver paces its own retries.
      const client = new NodeClient(url, { connections: this.#concurrency + 1, retries: 0 });
      const follower = new BlockFollower(client, (height, hashes) => this.#onBlock(index, height, hashes));
      return { index, client, follower, inFlight: 0, resumeMs: 0, backoffMs: 0 };
    });
  }

  /** @throws NODE_UNREACHABLE */
  async start(): Promise<void> {
    await Promise.all(this.#targets.map((target) => target.follower.start()));
    while (this.#fresh.length < Math.min(this.#ahead, MAX_SIGNED_AT_START)) this.#sign();
    this.#lastMs = systemClock.monotonicMs();
    this.#tick();
  }

  /** Stops sending new transactions. Unanswered ones are still resent. */
  halt(): void {
    this.#halted = true;
    this.#fresh.length = 0;
  }

  /** Changes the number of uncommitted transactions that `max` maintains. 0 pauses the load. */
  maintain(open: number): void {
    this.#open = open;
  }

  /** The transactions that are sent, and neither committed nor refused. */
  get uncommitted(): number {
    return this.#tracker.open;
  }

  /** Latest committed height of any node. */
  get height(): bigint {
    return this.#height;
  }

  /** The transactions in the blocks from the start up to `height`. */
  get included(): number {
    return this.#included;
  }

  /** How often a transaction had to be sent again, by reason. `figures` counts only final refusals. */
  get retried(): LoadStats['refused'] {
    return { ...this.#retried };
  }

  figures(): LoadStats {
    return { ...this.#tracker.figures(), skipped: this.#skipped };
  }

  /** Resets the latency statistics. */
  forgetLatencies(): void {
    this.#tracker.forgetLatencies();
  }

  acceptedHashes(): readonly string[] {
    return this.#tracker.acceptedHashes();
  }

  close(): void {
    this.#closed = true;
    clearTimeout(this.#timer);
    for (const { client, follower } of this.#targets) {
      follower.stop();
      client.close();
    }
  }

  #onBlock(node: number, height: number, hashes: readonly string[]): void {
    const now = systemClock.monotonicMs();
    if (BigInt(height) > this.#height) {
      this.#height = BigInt(height);
      this.#included += hashes.length;
    }
    for (const hash of hashes) this.#tracker.seen(hash, node, now);
  }

  #tick(): void {
    if (this.#closed) return;
    this.#accrue();
    this.#sendAll();
    const endMs = systemClock.monotonicMs() + SIGN_SLICE_MS;
    while (!this.#halted && this.#fresh.length < this.#ahead && systemClock.monotonicMs() < endMs) this.#sign();
    // The next tick can wait if no transactions need signing.
    const busy = !this.#halted && this.#fresh.length < this.#ahead - SIGN_SLACK;
    this.#timer = setTimeout(() => this.#tick(), busy ? 0 : TICK_MS);
  }

  #sign(): void {
    this.#fresh.push(this.#source.next(this.#height));
  }

  /** Adds the transactions that became due since the last tick. Those that cannot be sent are skipped. */
  #accrue(): void {
    const now = systemClock.monotonicMs();
    const { rate } = this.#options;
    const elapsedSeconds = (now - this.#lastMs) / 1_000;
    this.#lastMs = now;
    if (this.#halted || this.#tracker.full) this.#due = 0;
    else if (rate === 'max') this.#due = Math.max(0, this.#open - this.#tracker.open);
    else {
      this.#due += rate * elapsedSeconds;
      const room = Math.max(0, MAX_OPEN_FIXED_RATE - this.#tracker.open);
      if (this.#due > room) {
        this.#skipped += Math.floor(this.#due - room);
        this.#due = room;
      }
    }
  }

  #sendAll(): void {
    for (let tried = 0; tried < this.#targets.length; ) {
      const target = this.#targets[this.#turn++ % this.#targets.length]!;
      const batch = this.#usable(target) ? this.#takeBatch() : [];
      if (batch.length === 0) tried++;
      else void this.#send(target, batch);
    }
  }

  #usable({ inFlight, resumeMs }: Target): boolean {
    return inFlight < this.#concurrency && systemClock.monotonicMs() >= resumeMs;
  }

  /** Takes retries first, then due transactions that are signed. */
  #takeBatch(): SignedTransaction[] {
    const batch = this.#again.splice(0, MAX_BATCH);
    const wanted = Math.min(MAX_BATCH - batch.length, Math.floor(this.#due), this.#fresh.length);
    // In a closed loop, a small batch is not worth a request.
    if (this.#options.rate === 'max' && wanted < Math.min(MAX_BATCH, this.#open)) return batch;
    const fresh = this.#fresh.splice(0, wanted);
    this.#due -= fresh.length;
    return [...batch, ...fresh];
  }

  async #send(target: Target, batch: SignedTransaction[]): Promise<void> {
    target.inFlight++;
    const now = systemClock.monotonicMs();
    for (const { hash } of batch) this.#tracker.sending(hash, now);
    try {
      const body = { raw_hex_bytes: batch.map(({ bytes }) => bytes) };
      const { results } = await target.client.call(broadcastTxsSync, body);
      this.#settle(target, batch, results);
    } catch (error) {
      this.#unanswered(target, batch, error);
    } finally {
      target.inFlight--;
    }
  }

  #settle(
    target: Target,
    batch: readonly SignedTransaction[],
    results: readonly { code: number; message: string }[],
  ): void {
    let full = false;
    for (const [index, transaction] of batch.entries()) {
      const result = results[index];
      if (result === undefined) this.#retry([transaction], 'no result');
      else if (isAccepted(result.code)) this.#tracker.accepted(transaction.hash, target.index);
      else if (LATER.has(result.code)) {
        full = true;
        this.#refusedForNow(transaction, result);
      } else this.#tracker.refused(transaction.hash, reasonOf(result));
    }
    this.#pace(target, full);
  }

  /**
   * The node is full. The transaction is retried, unless the load has stopped, in which case it counts as never
   * submitted.
   */
  #refusedForNow(transaction: SignedTransaction, { code, message }: { code: number; message: string }): void {
    if (this.#halted) this.#tracker.refused(transaction.hash, reasonOf({ code: 0, message }));
    else this.#retry([transaction], reasonOf({ code, message }));
  }

  #retry(transactions: readonly SignedTransaction[], reason: string): void {
    this.#again.push(...transactions);
    this.#retried[reason] = (this.#retried[reason] ?? 0) + transactions.length;
  }

  /** The outcome of these transactions is unknown, so only identical bytes may be resent. */
  #unanswered(target: Target, batch: readonly SignedTransaction[], error: unknown): void {
    const status = (toErrorRecord(error).data as { status?: number }).status ?? 0;
    // Most 4xx statuses mean that the request is invalid, so a retry would not help.
    if (status >= 400 && !isOutage(error)) {
      for (const { hash } of batch) this.#tracker.refused(hash, toErrorRecord(error).code);
    } else this.#retry(batch, toErrorRecord(error).code);
    this.#pace(target, true);
  }

  #pace(target: Target, slower: boolean): void {
    target.backoffMs = slower ? Math.min(BACKOFF_CAP_MS, target.backoffMs * 2 || BACKOFF_MS) : 0;
    target.resumeMs = systemClock.monotonicMs() + target.backoffMs;
  }
}

/** A node's message begins with the name of the code. */
function reasonOf({ code, message }: { code: number; message: string }): string {
  return /^[A-Z][A-Z0-9_]+(?=:)/.exec(message)?.[0] ?? `CODE_${code}`;
}
