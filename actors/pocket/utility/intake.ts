import { CodedError, toErrorRecord } from '../../../runtime/errors.ts';
import { toArrays } from '../../../wasm/slices.ts';
import { splitByteList } from '../chain/encoding/byte-list.ts';
import { MAX_TRANSACTION_BYTES } from '../chain/transactions/transaction.ts';
import { p2pProtocol } from '../p2p/protocol.ts';
import type { BatchAdmitter } from './batch-admitter.ts';
import { isAlwaysInvalid, RESULT_OK } from './core/result-codes.ts';
import type { MempoolSync, UtilityContext } from './mempool-sync.ts';
import type { UtilityMetrics } from './metrics.ts';
import type { SubmitResult } from './protocol.ts';

/** The most transactions in one request. */
const MAX_SUBMITTED = 1_000;
/** The limit of the submission queue: about three seconds of work, which is less than the request's deadline. */
const MAX_WAITING = 20_000;
/** The limit of the gossip queue. */
const MAX_GOSSIP_WAITING = 20_000;
/** Transactions per read from persistence and per journal write: about 30 ms of work. */
const BATCH = 256;
/** The delay before a failed request to persistence is retried. */
const RETRY_MS = 500;

interface Gossiped {
  readonly bytes: Uint8Array;
  /** The source peer, if the transaction is forwarded only after it is admitted. */
  readonly peerId: string | null;
}

interface Submission {
  readonly transactions: readonly Uint8Array[];
  resolve(results: SubmitResult[]): void;
  reject(error: unknown): void;
}

/**
 * Queues transactions for admission, one batch at a time. The journal goes first, then submissions, then gossip, so
 * that transactions accepted before a restart are not crowded out by later ones.
 */
export class Intake {
  readonly #context: UtilityContext;
  readonly #keeper: MempoolSync;
  readonly #admitter: BatchAdmitter;
  readonly #metrics: UtilityMetrics;
  readonly #blocks: { idle(): Promise<void> };
  readonly #submissions: Submission[] = [];
  readonly #gossip: Gossiped[] = [];
  #waiting = 0;
  #mustReconcile = true;
  #running = false;
  #stopped = false;

  constructor(
    context: UtilityContext,
    keeper: MempoolSync,
    admitter: BatchAdmitter,
    metrics: UtilityMetrics,
    /** Blocks have priority. */
    blocks: { idle(): Promise<void> },
  ) {
    this.#blocks = blocks;
    this.#context = context;
    this.#keeper = keeper;
    this.#admitter = admitter;
    this.#metrics = metrics;
  }

  /**
   * Resolves when the accepted transactions are durable.
   * @throws SUBMIT_TOO_MANY, INTAKE_FULL, JOURNAL_FULL, JOURNAL_IO, or an error from persistence
   */
  submit(transactions: readonly Uint8Array[]): Promise<SubmitResult[]> {
    if (transactions.length > MAX_SUBMITTED) {
      throw new CodedError('SUBMIT_TOO_MANY', `Submit at most ${MAX_SUBMITTED} transactions at once.`);
    }
    if (this.#waiting + transactions.length > MAX_WAITING) {
      throw new CodedError('INTAKE_FULL', 'The admission queue is full. Retry in a few seconds.');
    }
    this.#waiting += transactions.length;
    return new Promise((resolve, reject) => {
      this.#submissions.push({ transactions, resolve, reject });
      this.#wake();
    });
  }

  /**
   * Queues gossip. If the queue is full, the oldest entries are dropped.
   * @param peerId set if the transactions may be forwarded only after they are admitted
   */
  gossip(transactions: readonly Uint8Array[], peerId: string | null): void {
    this.#metrics.gossipIn.inc(transactions.length);
    for (const bytes of transactions) {
      // Larger ones would be refused anyway, and queueing them would defeat the memory bound. A received message stays
      // in memory while any of its transactions is queued.
      if (bytes.length <= MAX_TRANSACTION_BYTES) this.#gossip.push({ bytes, peerId });
    }
    const excess = this.#gossip.length - MAX_GOSSIP_WAITING;
    if (excess > 0) {
      this.#gossip.splice(0, excess);
      this.#metrics.gossipDropped.inc({ reason: 'in_full' }, excess);
    }
    this.#wake();
  }

  /** Checks the whole mempool against the tip before admitting anything else. Call when events may have been lost. */
  reconcile(): void {
    this.#mustReconcile = true;
    this.#wake();
  }

  /** Call after a commit, which may have made journaled transactions due. */
  resume(): void {
    if (this.#keeper.journal.hasDue) this.#wake();
  }

  stop(): void {
    this.#stopped = true;
  }

  #wake(): void {
    if (this.#running || this.#stopped) return;
    this.#running = true;
    this.#run().catch((error: unknown) => this.#context.fail(error));
  }

  async #run(): Promise<void> {
    // There is no await between the last check and clearing the flag, so new work always starts a new run.
    while (this.#hasWork() && !this.#stopped) {
      await this.#blocks.idle();
      await this.#step();
    }
    this.#running = false;
  }

  #hasWork(): boolean {
    return this.#isBehind() || this.#submissions.length > 0 || this.#gossip.length > 0;
  }

  #isBehind(): boolean {
    return this.#mustReconcile || this.#keeper.journal.hasDue;
  }

  /** Processes one batch from the source with the highest priority. */
  #step(): Promise<void> {
    if (this.#isBehind()) return this.#catchUp();
    return this.#submissions.length > 0 ? this.#takeSubmissions() : this.#takeGossip();
  }

  async #takeGossip(): Promise<void> {
    const batch = this.#gossip.splice(0, BATCH);
    try {
      const results = await this.#admitter.admit(
        batch.map(({ bytes }) => bytes),
        'gossip',
      );
      this.#forwardOrReport(batch, results);
    } catch (error) {
      this.#metrics.gossipDropped.inc({ reason: 'in_failed' }, batch.length);
      this.#context.log.warn(
        { error: toErrorRecord(error), transactions: batch.length },
        'failed to validate gossiped transactions',
      );
    }
  }

  #forwardOrReport(batch: readonly Gossiped[], results: readonly SubmitResult[]): void {
    const outcomes = batch.map(({ bytes, peerId }, i) => ({ bytes, peerId, code: results[i]!.code }));
    this.#admitter.gossip(
      outcomes.filter(({ peerId, code }) => peerId !== null && code === RESULT_OK).map(({ bytes }) => bytes),
    );
    const worthless = outcomes.filter(({ peerId, code }) => peerId !== null && isAlwaysInvalid(code));
    for (const peerId of new Set(worthless.map((one) => one.peerId!)))
      this.#context.peer(p2pProtocol).tell('worthless', { peerId });
  }

  /** Retries until it succeeds, because nothing can be admitted before the tip and the journal are known. */
  async #catchUp(): Promise<void> {
    try {
      if (this.#mustReconcile) {
        this.#mustReconcile = false;
        await this.#keeper.reconcile();
      } else {
        await this.#takeJournal();
      }
    } catch (error) {
      this.#mustReconcile = true;
      this.#context.log.warn({ error: toErrorRecord(error) }, 'mempool is waiting for persistence');
      await new Promise<void>((resolve) => this.#context.clock.after(RETRY_MS, resolve));
    }
  }

  #takeJournal(): Promise<void> {
    return this.#keeper.journal.replay(async (list) => {
      const results = await this.#admitter.admit(toArrays(splitByteList(list)), 'journal');
      return results.map(({ code }) => code);
    });
  }

  async #takeSubmissions(): Promise<void> {
    const taken: Submission[] = [];
    let count = 0;
    while (this.#submissions.length > 0 && count < BATCH) {
      const next = this.#submissions.shift()!;
      taken.push(next);
      count += next.transactions.length;
    }
    try {
      const all = taken.flatMap(({ transactions }) => transactions);
      const results = await this.#admitter.admit(all, 'submit');
      let at = 0;
      for (const { transactions, resolve } of taken) {
        resolve(results.slice(at, at + transactions.length));
        at += transactions.length;
      }
    } catch (error) {
      // All clients get the error and resubmit. Transactions that are already in the mempool are journaled then.
      for (const { reject } of taken) reject(error);
    } finally {
      this.#waiting -= count;
    }
  }
}
