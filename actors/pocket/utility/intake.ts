import { CodedError, toErrorRecord } from '../../../runtime/errors.ts';
import { concatBytes } from '../../../wasm/slices.ts';
import { type ByteList, countItems } from '../chain/encoding/byte-list.ts';
import { HASH_BYTES } from '../chain/encoding/sizes.ts';
import type { BatchAdmitter } from './batch-admitter.ts';
import type { GossipIntake } from './gossip-intake.ts';
import type { MempoolSync, UtilityContext } from './mempool-sync.ts';
import { MAX_SUBMITTED, type SubmitReply } from './protocol.ts';

/** The limit of the submission queue: about a second of work, which is far less than the request's deadline. */
const MAX_WAITING = 40_000;
/** A batch takes whole requests up to this many transactions: about 50 ms of work, which may delay a block. */
const BATCH = 2_000;
/** The delay before a failed request to persistence is retried. */
const RETRY_MS = 500;
/** The time between two repriced pages. A full mempool then takes about 5 s, and a tenth of this thread's time. */
const REPRICE_PAUSE_MS = 100;

interface Submission {
  readonly transactions: ByteList;
  readonly count: number;
  resolve(reply: SubmitReply): void;
  reject(error: unknown): void;
}

/**
 * Schedules admission, one batch at a time. The journal goes first, then submissions, then gossip, so that transactions
 * accepted before a restart are not crowded out by later ones.
 */
export class Intake {
  readonly #context: UtilityContext;
  readonly #mempoolSync: MempoolSync;
  readonly #admitter: BatchAdmitter;
  readonly #gossip: GossipIntake;
  readonly #blocks: { idle(): Promise<void> };
  readonly #submissions: Submission[] = [];
  #waiting = 0;
  #mustReconcile = true;
  /** Set until the next page may be repriced. */
  #cancelPause: (() => void) | null = null;
  #phase: 'idle' | 'running' | 'stopped' = 'idle';

  constructor(
    context: UtilityContext,
    mempoolSync: MempoolSync,
    admitter: BatchAdmitter,
    gossip: GossipIntake,
    /** Blocks have priority. */
    blocks: { idle(): Promise<void> },
  ) {
    this.#blocks = blocks;
    this.#context = context;
    this.#mempoolSync = mempoolSync;
    this.#admitter = admitter;
    this.#gossip = gossip;
  }

  /**
   * Resolves when the accepted transactions are durable.
   * @throws SUBMIT_TOO_MANY, INTAKE_FULL, JOURNAL_FULL, JOURNAL_IO, or an error from persistence
   */
  submit(transactions: ByteList): Promise<SubmitReply> {
    const count = countItems(transactions);
    if (count > MAX_SUBMITTED) {
      throw new CodedError('SUBMIT_TOO_MANY', `Submit at most ${MAX_SUBMITTED} transactions at once.`);
    }
    if (this.#waiting + count > MAX_WAITING) {
      throw new CodedError('INTAKE_FULL', 'The admission queue is full. Retry in a few seconds.');
    }
    this.#waiting += count;
    return new Promise((resolve, reject) => {
      this.#submissions.push({ transactions, count, resolve, reject });
      this.wake();
    });
  }

  /** Rechecks the whole mempool before admitting more. Call when events may be lost. */
  reconcile(): void {
    this.#mustReconcile = true;
    this.wake();
  }

  /** Call when journaled transactions or gossip may have become due. */
  wake(): void {
    if (this.#phase !== 'idle') return;
    this.#phase = 'running';
    this.#run().catch((error: unknown) => this.#context.fail(error));
  }

  stop(): void {
    this.#phase = 'stopped';
    this.#cancelPause?.();
  }

  async #run(): Promise<void> {
    // There is no await between the last check and clearing the flag, so new work always starts a new run.
    while (this.#hasWork() && this.#phase === 'running') {
      await this.#blocks.idle();
      await this.#step();
    }
    if (this.#phase === 'running') this.#phase = 'idle';
  }

  #hasWork(): boolean {
    const hasGossip = this.#gossip.hasDue || this.#gossip.canAdmitEarly;
    return this.#isBehind() || this.#submissions.length > 0 || hasGossip || this.#canReprice();
  }

  #canReprice(): boolean {
    return this.#cancelPause === null && this.#mempoolSync.hasStalePrices;
  }

  #isBehind(): boolean {
    return this.#mustReconcile || this.#mempoolSync.journal.hasDue;
  }

  /** Processes one batch from the source with the highest priority, one of early gossip, and a page of new prices. */
  async #step(): Promise<void> {
    if (this.#isBehind()) return this.#catchUp();
    await (this.#submissions.length > 0 ? this.#takeSubmissions() : this.#gossip.admitDue(BATCH));
    if (this.#gossip.canAdmitEarly) await this.#blocks.idle().then(() => this.#gossip.admitEarly());
    if (this.#canReprice()) await this.#reprice();
  }

  async #reprice(): Promise<void> {
    this.#cancelPause = this.#context.clock.after(REPRICE_PAUSE_MS, () => {
      this.#cancelPause = null;
      this.wake();
    });
    // Reconciling logs a failure of persistence, waits for it, and prices everything.
    await this.#mempoolSync.repricePage().catch(() => this.reconcile());
  }

  /** Retries until it succeeds, because nothing can be admitted before the tip and the journal are known. */
  async #catchUp(): Promise<void> {
    try {
      if (this.#mustReconcile) {
        this.#mustReconcile = false;
        await this.#mempoolSync.reconcile();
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
    return this.#mempoolSync.journal.replay(async (transactions) => {
      const admission = await this.#admitter.admit(transactions, 'journal');
      this.#admitter.gossipAccepted(admission);
      return admission.codes;
    });
  }

  /** The next batch does not wait for the disk. */
  async #takeSubmissions(): Promise<void> {
    const taken: Submission[] = [];
    let count = 0;
    while (this.#submissions.length > 0 && count < BATCH) {
      taken.push(this.#submissions.shift()!);
      count += taken.at(-1)!.count;
    }
    // All clients get the error and resubmit. Transactions that are already in the mempool are journaled then.
    const fail = (error: unknown): void => {
      for (const { reject } of taken) reject(error);
    };
    try {
      const admission = await this.#admitter.admit(concatBytes(taken.map((one) => one.transactions)), 'submit');
      this.#admitter.journal(admission).then(() => answer(taken, admission.reply), fail);
    } catch (error) {
      fail(error);
    } finally {
      this.#waiting -= count;
    }
  }
}

/** Gives each submission its part of the batch's reply. */
function answer(submissions: readonly Submission[], { hashes, refusals }: SubmitReply): void {
  let first = 0;
  for (const { count, resolve } of submissions) {
    const own = refusals.filter(({ index }) => index >= first && index < first + count);
    resolve({
      hashes: hashes.subarray(first * HASH_BYTES, (first + count) * HASH_BYTES),
      refusals: own.map(({ index, code, message }) => ({ index: index - first, code, message })),
    });
    first += count;
  }
}
