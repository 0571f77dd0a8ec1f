import type { Logger } from 'pino';
import type { Registry } from 'prom-client';
import { MAX_JOURNAL, type PersistenceProtocol, persistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import { type ByteList, countItems, joinByteList } from '#chain/encoding/byte-list.ts';
import type { HashList } from '#chain/encoding/hash-list.ts';
import { RESULT_DUPLICATE, RESULT_OK } from '#chain/transactions/submission-codes.ts';
import { transactionHash } from '#chain/transactions/transaction.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import type { Clock } from '#runtime/clock.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { runSteps } from '#runtime/util/steps.ts';
import { isPermanentFailure } from '../core/ledger/result-codes.ts';
import { type Flush, flushToDisk, JournalFile } from './file.ts';
import type { Batch } from './format.ts';
import { journalMetrics } from './metrics.ts';
import { ReplayQueue } from './replay-queue.ts';

/** Transactions per step of a replay. */
const REPLAY_BATCH = 1_000;
/** Blocks after which a transaction that was refused for now is replayed again. */
const RETRY_BLOCKS = 16n;

/** The pending transactions that clients were told are accepted. */
export interface JournaledTransactions {
  readonly journaledCount: number;
  /** All of them, oldest first. */
  journaled(): ByteList;
}

/** The next record. Everything that arrives during a write shares the flush of the next one. */
interface NextRecord {
  readonly forgotten: HashList[];
  readonly batches: Batch[];
  readonly onDurable: (() => void)[];
  readonly written: Promise<void>;
}

export interface JournalSettings {
  journalFile: string;
  /** Replaces `fdatasync` where the actor runs in virtual time, which cannot wait for a disk. */
  journalFlush?: Flush;
}

interface JournalContext {
  readonly config: JournalSettings;
  readonly clock?: Clock;
  readonly log: Logger;
  readonly metrics: Registry;
  peer(protocol: PersistenceProtocol): Pick<Peer<PersistenceProtocol>, 'ask'>;
}

/**
 * Keeps accepted transactions on disk until they are committed. A commit writes nothing: a replay refuses what is
 * already committed, and a full file is replaced by one with the transactions that are still pending.
 */
export class MempoolJournal {
  readonly #context: JournalContext;
  readonly #mempool: JournaledTransactions;
  readonly #file: JournalFile;
  readonly #queue = new ReplayQueue();
  readonly #metrics: ReturnType<typeof journalMetrics>;
  #height = 0n;
  /** The last row that was taken from the database. Null once there are no more. */
  #importedRow: bigint | null = 0n;
  #isRestored = false;
  #next: NextRecord | null = null;
  /** Transactions that are being appended. */
  #appending = 0;
  /** Settles when the latest write has finished. */
  #latest: Promise<void> = Promise.resolve();
  #isFailing = false;
  #isClosed = false;

  constructor(context: JournalContext, mempool: JournaledTransactions) {
    this.#context = context;
    this.#mempool = mempool;
    this.#file = new JournalFile(context.config.journalFile, context.config.journalFlush ?? flushToDisk, context.clock);
    this.#metrics = journalMetrics(context.metrics, () => this.size);
  }

  /** Reads the file. Call it before anything else. @throws JOURNAL_IO */
  async open(): Promise<void> {
    const { log } = this.#context;
    const { records, condition } = await this.#file.read();
    await runSteps(this.#queue.load(records), this.#context.clock);
    if (condition === 'torn') log.info('ignored an incomplete write at the end of the mempool journal');
    if (condition !== 'damaged') return;
    log.error(
      { code: 'JOURNAL_DAMAGED', copy: this.#file.damagedPath, recovered: this.#queue.size },
      'The mempool journal is damaged. Its intact records are restored, but accepted transactions that no other node has may be lost. Check the disk.',
    );
    await this.#nextRecord().written.catch(() => undefined);
  }

  /** Journaled transactions that are not known to be committed or dropped. */
  get size(): number {
    return this.#mempool.journaledCount + this.#queue.size;
  }

  /** True while `replay` has work. */
  get hasDue(): boolean {
    return !this.#isRestored || this.#queue.hasDue(this.#height);
  }

  /** Sets the height of the committed chain. */
  moveTo(height: bigint): void {
    this.#height = height;
  }

  /**
   * Resolves when the transactions are on disk.
   * @param onDurable must add them to the mempool's journaled transactions, from which the next write may rebuild the
   * file
   * @throws JOURNAL_FULL, JOURNAL_IO
   */
  async append(transactions: ByteList, onDurable: () => void): Promise<void> {
    const size = this.size + this.#appending;
    const count = countItems(transactions);
    if (size + count > MAX_JOURNAL) {
      const message = `${size} accepted transactions are waiting to be committed. Retry later.`;
      throw new CodedError('JOURNAL_FULL', message, { size, limit: MAX_JOURNAL });
    }
    const done = this.#metrics.seconds.startTimer();
    this.#appending += count;
    try {
      await this.#add({ height: this.#height, transactions }, onDurable);
    } finally {
      this.#appending -= count;
    }
    done();
  }

  /** Records in the background that these transactions were dropped, so a restart does not restore them. */
  forget(hashes: HashList): void {
    if (hashes.length > 0 && !this.#isClosed) this.#nextRecord().forgotten.push(hashes);
  }

  /**
   * Offers the next batch to the mempool. A transaction that was accepted above the current height waits until the
   * chain is there again: an older state, after a rollback or a database failover, could refuse it wrongly.
   * @param admit returns the result codes
   */
  async replay(admit: (transactions: ByteList) => Promise<ArrayLike<number>>): Promise<void> {
    if (this.#importedRow !== null) return this.#importRows(this.#importedRow);
    const height = this.#height;
    const transactions = this.#queue.peek(height, REPLAY_BATCH);
    if (transactions.length > 0) {
      const codes = await admit(joinByteList(transactions));
      this.#queue.remove(height, transactions.length);
      const again = transactions.filter((_, i) => this.#mustRetry(codes[i]!));
      this.#queue.add(height + RETRY_BLOCKS, again);
    }
    if (this.#isRestored || this.#queue.hasDue(this.#height)) return;
    this.#isRestored = true;
    const fields = { transactions: this.#mempool.journaledCount, deferred: this.#queue.size };
    this.#context.log.info(fields, 'mempool restored from the journal');
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#latest;
    this.#file.close();
  }

  #mustRetry(code: number): boolean {
    // After the start, the mempool's copy may have come by gossip, and is then not journaled.
    if (code === RESULT_DUPLICATE) return this.#isRestored;
    return code !== RESULT_OK && !isPermanentFailure(code);
  }

  /** Moves a page of the rows left by a rollback or an earlier release. A crash at most duplicates them. */
  async #importRows(after: bigint): Promise<void> {
    const persistence = this.#context.peer(persistenceProtocol);
    const { transactions, last } = await persistence.ask('journaled', { after, limit: REPLAY_BATCH });
    this.#importedRow = transactions.length === 0 ? null : last;
    if (transactions.length === 0) return;
    const enqueue = (): void => this.#queue.add(0n, transactions);
    try {
      await this.#add({ height: 0n, transactions: joinByteList(transactions) }, enqueue);
    } catch {
      // The rows stay in the database for the next start.
      return enqueue();
    }
    await persistence.ask('forget', { hashes: transactions.map((bytes) => transactionHash(bytes)) });
  }

  #add(batch: Batch, onDurable: () => void): Promise<void> {
    if (this.#isClosed) throw new CodedError('JOURNAL_IO', 'The mempool journal is closed.');
    const record = this.#nextRecord();
    record.batches.push(batch);
    record.onDurable.push(onDurable);
    return record.written;
  }

  /** Schedules a write after the one in progress, unless one is waiting already. */
  #nextRecord(): NextRecord {
    if (this.#next !== null) return this.#next;
    const written = this.#latest.then(() => this.#write());
    this.#latest = written.then(
      () => this.#report(null),
      (error: unknown) => this.#report(error),
    );
    this.#next = { forgotten: [], batches: [], onDurable: [], written };
    return this.#next;
  }

  async #write(): Promise<void> {
    const { forgotten, batches, onDurable } = this.#next!;
    this.#next = null;
    if (!(await this.#file.append({ forgotten: Buffer.concat(forgotten), batches }))) {
      const pending = [{ height: this.#height, transactions: this.#mempool.journaled() }, ...this.#queue.toBatches()];
      await this.#file.rewrite({ forgotten: new Uint8Array(), batches: [...pending, ...batches] });
    }
    for (const callback of onDurable) callback();
  }

  /** Logs one line when writes begin to fail, and one when they succeed again. */
  #report(error: unknown): void {
    if (this.#isFailing === (error !== null)) return;
    this.#isFailing = error !== null;
    const { log } = this.#context;
    if (error === null) {
      log.info('the mempool journal is writable again');
    } else {
      const { code, message } = toErrorRecord(error);
      log.error({ code }, message);
    }
  }
}
