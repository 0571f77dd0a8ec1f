import { CodedError, toErrorRecord } from '../../../runtime/errors.ts';
import { toHex } from '../chain/encoding/hex.ts';
import { transactionTrace } from '../chain/transactions/trace.ts';
import { MAX_TRANSACTION_BYTES, transactionHash } from '../chain/transactions/transaction.ts';
import { p2pProtocol } from '../p2p/protocol.ts';
import { persistenceProtocol } from '../persistence/protocol.ts';
import { admit, checkDuplicate, checkPolicy, type TipView } from './core/admission.ts';
import { isForGood, isWorthless, RESULT_DUPLICATE, RESULT_OK, resultOf } from './core/codes.ts';
import { checkTerms, evidenceIn, type Prepared, prepare } from './core/prepared.ts';
import type { LedgerRules } from './core/rules.ts';
import type { MempoolKeeper, UtilityContext } from './keeper.ts';
import type { UtilityMetrics } from './metrics.ts';
import type { SubmitResult } from './protocol.ts';
import { readTip } from './read-tip.ts';
import type { Verifier } from './verifier.ts';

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

type Source = 'submit' | 'gossip' | 'journal';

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
 * Admits transactions to the mempool, one batch at a time. The journal goes first, then submissions, then gossip, so
 * that transactions accepted before a restart are not crowded out by later ones.
 */
export class Intake {
  readonly #context: UtilityContext;
  readonly #rules: LedgerRules;
  readonly #keeper: MempoolKeeper;
  readonly #verifier: Verifier;
  readonly #metrics: UtilityMetrics;
  readonly #blocks: { idle(): Promise<void> };
  readonly #submissions: Submission[] = [];
  readonly #gossip: Gossiped[] = [];
  #waiting = 0;
  /** The ID of the last restored journal entry. Null once all are restored. */
  #journalAt: bigint | null = 0n;
  #mustReconcile = true;
  #running = false;
  #stopped = false;

  constructor(
    context: UtilityContext,
    rules: LedgerRules,
    keeper: MempoolKeeper,
    verifier: Verifier,
    metrics: UtilityMetrics,
    /** They go first. */
    blocks: { idle(): Promise<void> },
  ) {
    this.#blocks = blocks;
    this.#context = context;
    this.#rules = rules;
    this.#keeper = keeper;
    this.#verifier = verifier;
    this.#metrics = metrics;
  }

  /** Resolves when the accepted transactions are durable. @throws SUBMIT_TOO_MANY, INTAKE_FULL, persistence's */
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

  /** Sends transactions to p2p for gossip. */
  spread(transactions: Uint8Array[]): void {
    if (transactions.length === 0) return;
    const sent = this.#context.peer(p2pProtocol).tell('gossip', { transactions });
    if (sent) this.#metrics.gossipOut.inc(transactions.length);
    else this.#metrics.gossipDropped.inc({ reason: 'out_busy' }, transactions.length);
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
    return this.#mustReconcile || this.#journalAt !== null;
  }

  /** Processes one batch from the source with the highest priority. */
  #step(): Promise<void> {
    if (this.#isBehind()) return this.#catchUp();
    return this.#submissions.length > 0 ? this.#takeSubmissions() : this.#takeGossip();
  }

  async #takeGossip(): Promise<void> {
    const batch = this.#gossip.splice(0, BATCH);
    try {
      const results = await this.#judge(
        batch.map(({ bytes }) => bytes),
        'gossip',
      );
      this.#answerFor(batch, results);
    } catch (error) {
      this.#metrics.gossipDropped.inc({ reason: 'in_failed' }, batch.length);
      this.#context.log.warn(
        { error: toErrorRecord(error), transactions: batch.length },
        'failed to validate gossiped transactions',
      );
    }
  }

  #answerFor(batch: readonly Gossiped[], results: readonly SubmitResult[]): void {
    const strange = batch.map(({ bytes, peerId }, i) => ({ bytes, peerId, code: results[i]!.code }));
    this.spread(strange.filter(({ peerId, code }) => peerId !== null && code === RESULT_OK).map(({ bytes }) => bytes));
    const worthless = strange.filter(({ peerId, code }) => peerId !== null && isWorthless(code));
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
        await this.#takeJournal(this.#journalAt ?? 0n);
      }
    } catch (error) {
      this.#mustReconcile = true;
      this.#context.log.warn({ error: toErrorRecord(error) }, 'mempool is waiting for persistence');
      await new Promise<void>((resolve) => this.#context.clock.after(RETRY_MS, resolve));
    }
  }

  async #takeJournal(after: bigint): Promise<void> {
    const persistence = this.#context.peer(persistenceProtocol);
    const { transactions, last } = await persistence.ask('journaled', { after, limit: BATCH });
    if (transactions.length === 0) {
      this.#journalAt = null;
      this.#context.log.info({ transactions: this.#keeper.mempool.size }, 'mempool restored from the journal');
      return;
    }
    const results = await this.#judge(transactions, 'journal');
    const hopeless = transactions.filter((bytes, i) => {
      const { code, hash } = results[i]!;
      // Signed twice: the mempool keeps one of them.
      return isForGood(code) || (code === RESULT_DUPLICATE && hash !== toHex(transactionHash(bytes)));
    });
    this.#keeper.forget(hopeless.map((bytes) => transactionHash(bytes)));
    this.#journalAt = last;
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
      const results = await this.#judge(all, 'submit');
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

  async #judge(transactions: readonly Uint8Array[], source: Source): Promise<SubmitResult[]> {
    const results: SubmitResult[] = transactions.map(() => ({ code: RESULT_OK, hash: '', message: '' }));
    const since_ns = this.#context.clock.monotonic_ns();
    const prepared = await this.#examine(transactions, results, source);
    const { nextHeight } = this.#keeper;
    const wellFormed = prepared.filter((one) => one !== null);
    const tip = await readTip(this.#context.peer(persistenceProtocol), wellFormed, this.#rules, nextHeight);
    await this.#verifier.prove(prepared, tip.validators, (error, i) => {
      prepared[i] = null;
      Object.assign(results[i]!, resultOf(error));
    });
    if (tip.relays !== null) await this.#verifier.records(prepared, tip.relays);
    const accepted: Prepared[] = [];
    for (const [i, one] of prepared.entries()) {
      if (one !== null && this.#admit(one, tip, results[i]!, source)) accepted.push(this.#noted(one));
    }
    // A block that was committed during the checks may have filled a slot.
    if (this.#keeper.nextHeight !== nextHeight) this.#keeper.recheck(accepted);
    // The next batch is read at this height or later.
    this.#keeper.recent.forgetUpTo(tip.height);
    this.#keeper.announce();
    if (source === 'submit') this.spread(await this.#journal(results));
    if (source === 'journal') this.spread(accepted.map(({ bytes }) => bytes));
    this.#count(results, source);
    this.#note(results, source, since_ns);
    return results;
  }

  #count(results: readonly SubmitResult[], source: Source): void {
    const counts = new Map<number, number>();
    for (const { code } of results) counts.set(code, (counts.get(code) ?? 0) + 1);
    for (const [code, count] of counts) this.#metrics.admissions.inc({ source, code: String(code) }, count);
  }

  /**
   * Records a span for each transaction if tracing is enabled. It is the root span unless a client submitted the
   * transaction here.
   */
  #note(results: readonly SubmitResult[], source: Source, since_ns: bigint): void {
    const work = { name: 'judged', since_ns, isRoot: source !== 'submit' };
    for (const { hash, code } of results) {
      this.#context.tracer?.note({ trace: transactionTrace(hash), ...work, about: { source, code } });
    }
  }

  /** Runs the stateless and signature checks. A rejected transaction becomes null, and its result gives the reason. */
  async #examine(
    transactions: readonly Uint8Array[],
    results: SubmitResult[],
    source: Source,
  ): Promise<(Prepared | null)[]> {
    const prepared: (Prepared | null)[] = transactions.map(() => null);
    await this.#verifier.each(transactions, (bytes, i) => {
      prepared[i] = this.#prepare(bytes, results[i]!, source);
    });
    await this.#verifier.ahead(prepared.filter((one) => one !== null));
    await this.#verifier.each(prepared, (one, i) => {
      if (one === null || this.#verifier.isValid(one)) return;
      const message = 'The signature does not match the transaction and its public key.';
      prepared[i] = null;
      Object.assign(results[i]!, resultOf(new CodedError('TX_SIGNATURE_INVALID', message)));
    });
    return prepared;
  }

  /** Decodes a transaction and runs the stateless checks. Returns null if it is rejected, and sets the result. */
  #prepare(bytes: Uint8Array, result: SubmitResult, source: Source): Prepared | null {
    const { mempool, nextHeight } = this.#keeper;
    try {
      const hash = transactionHash(bytes);
      result.hash = toHex(hash);
      const one = mempool.get(result.hash) ?? this.#decode(bytes, hash);
      checkTerms(one, this.#rules, nextHeight);
      checkPolicy(one);
      checkDuplicate(mempool, one);
      if (source !== 'journal') mempool.checkRoom(one);
      return one;
    } catch (error) {
      Object.assign(result, refusalOf(error));
      return null;
    }
  }

  /** Returns false if it is rejected, and sets the result. */
  #admit(one: Prepared, tip: TipView, result: SubmitResult, source: Source): boolean {
    try {
      admit(this.#keeper.mempool, one, tip, this.#keeper.recent, this.#rules, source === 'journal');
      return true;
    } catch (error) {
      Object.assign(result, refusalOf(error));
      return false;
    }
  }

  /** Copies the bytes, because a view would keep the whole received message in memory. */
  #decode(bytes: Uint8Array, hash: Uint8Array): Prepared {
    this.#verifier.decoding();
    return prepare(Uint8Array.from(bytes), hash);
  }

  /** Warns operators about double signing, which a copied key or a lost signer record can cause. */
  #noted(one: Prepared): Prepared {
    const evidence = evidenceIn(one);
    if (evidence !== null) {
      const about = { validator: toHex(evidence.address), height: evidence.first.height, hash: one.hashHex };
      this.#context.log.warn(about, 'double-sign evidence admitted to the mempool');
    }
    return one;
  }

  /**
   * Journals every transaction that a client is about to be told is accepted, including those that first arrived by
   * gossip. Returns the newly written ones.
   */
  async #journal(results: readonly SubmitResult[]): Promise<Uint8Array[]> {
    const { mempool } = this.#keeper;
    const told = results.filter(({ code }) => code === RESULT_OK || code === RESULT_DUPLICATE);
    const hashes = new Set(told.map(({ hash }) => hash).filter((hash) => !mempool.isJournaled(hash)));
    const missing = [...hashes].map((hash) => mempool.get(hash)).filter((one) => one !== undefined);
    if (missing.length === 0) return [];
    const transactions = missing.map(({ bytes }) => bytes);
    await this.#context.peer(persistenceProtocol).ask('journal', { transactions });
    for (const { hashHex } of missing) mempool.markJournaled(hashHex);
    // Transactions that were dropped during the write still have journal rows.
    this.#keeper.forget(missing.filter(({ hashHex }) => mempool.get(hashHex) === undefined).map(({ hash }) => hash));
    return transactions;
  }
}

/** The result for a rejection. For a duplicate, it has the hash of the version that is kept. */
function refusalOf(error: unknown): Partial<SubmitResult> {
  const result = resultOf(error);
  return result.code === RESULT_DUPLICATE ? { ...result, hash: String((error as CodedError).data.hash) } : result;
}
