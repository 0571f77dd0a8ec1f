import { CodedError } from '../../../runtime/errors.ts';
import { joinByteList } from '../chain/encoding/byte-list.ts';
import { joinHashes } from '../chain/encoding/hash-list.ts';
import { toHex } from '../chain/encoding/hex.ts';
import { transactionTrace } from '../chain/transactions/trace.ts';
import { transactionHash } from '../chain/transactions/transaction.ts';
import { p2pProtocol } from '../p2p/protocol.ts';
import { persistenceProtocol } from '../persistence/protocol.ts';
import { admit, checkDuplicate, checkGovernance, checkPolicy, type TipView } from './core/admission.ts';
import {
  checkStatelessRules,
  getEvidence,
  type PreparedTransaction,
  prepareTransaction,
} from './core/prepared-transaction.ts';
import { RESULT_DUPLICATE, RESULT_OK, toResult } from './core/result-codes.ts';
import type { MempoolSync, UtilityContext } from './mempool-sync.ts';
import type { UtilityMetrics } from './metrics.ts';
import type { SubmitResult } from './protocol.ts';
import { readTip } from './read-tip.ts';
import type { Verifier } from './verifier.ts';

type Source = 'submit' | 'gossip' | 'journal';

/** Validates one batch of transactions, adds the valid ones to the mempool, and journals and gossips them as their source requires. */
export class BatchAdmitter {
  readonly #context: UtilityContext;
  readonly #keeper: MempoolSync;
  readonly #verifier: Verifier;
  readonly #metrics: UtilityMetrics;

  constructor(context: UtilityContext, keeper: MempoolSync, verifier: Verifier, metrics: UtilityMetrics) {
    this.#context = context;
    this.#keeper = keeper;
    this.#verifier = verifier;
    this.#metrics = metrics;
  }

  /** Sends transactions to p2p for gossip. */
  gossip(transactions: Uint8Array[]): void {
    if (transactions.length === 0) return;
    const sent = this.#context.peer(p2pProtocol).tell('gossip', { transactions: joinByteList(transactions) });
    if (sent) this.#metrics.gossipOut.inc(transactions.length);
    else this.#metrics.gossipDropped.inc({ reason: 'out_busy' }, transactions.length);
  }

  /** Returns one result per transaction, in order. */
  async admit(transactions: readonly Uint8Array[], source: Source): Promise<SubmitResult[]> {
    const results: SubmitResult[] = transactions.map(() => ({ code: RESULT_OK, hash: '', message: '' }));
    const sinceNs = this.#context.clock.monotonicNs();
    const prepared = await this.#examine(transactions, results, source);
    const { nextHeight } = this.#keeper;
    const wellFormed = prepared.filter((one) => one !== null);
    const tip = await readTip(this.#context.peer(persistenceProtocol), wellFormed, this.#keeper.rules, nextHeight);
    await this.#verifier.verifyEvidence(prepared, tip.validators, (error, i) => {
      prepared[i] = null;
      Object.assign(results[i]!, toResult(error));
    });
    if (tip.relays !== null) await this.#verifier.verifyRecords(prepared, tip.relays);
    const accepted: PreparedTransaction[] = [];
    for (const [i, one] of prepared.entries()) {
      if (one !== null && this.#admit(one, tip, results[i]!, source)) accepted.push(this.#warnIfEvidence(one));
    }
    // A block that was committed during the checks may have filled a slot.
    if (this.#keeper.nextHeight !== nextHeight) this.#keeper.recheck(accepted);
    // The next batch is read at this height or later.
    this.#keeper.recent.forgetUpTo(tip.height);
    this.#keeper.announce();
    if (source === 'submit') this.gossip(await this.#journal(results));
    if (source === 'journal') this.gossip(accepted.map(({ bytes }) => bytes));
    this.#count(results, source);
    this.#trace(results, source, sinceNs);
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
  #trace(results: readonly SubmitResult[], source: Source, sinceNs: bigint): void {
    const work = { name: 'judged', sinceNs, isRoot: source !== 'submit' };
    for (const { hash, code } of results) {
      this.#context.tracer?.note({ trace: transactionTrace(hash), ...work, about: { source, code } });
    }
  }

  /** Runs the stateless and signature checks. A rejected transaction becomes null, and its result gives the reason. */
  async #examine(
    transactions: readonly Uint8Array[],
    results: SubmitResult[],
    source: Source,
  ): Promise<(PreparedTransaction | null)[]> {
    const prepared: (PreparedTransaction | null)[] = transactions.map(() => null);
    await this.#verifier.forEachSliced(transactions, (bytes, i) => {
      prepared[i] = this.#prepare(bytes, results[i]!, source);
    });
    await this.#verifier.verifyBatch(prepared.filter((one) => one !== null));
    await this.#verifier.forEachSliced(prepared, (one, i) => {
      if (one === null || this.#verifier.isValid(one)) return;
      const message = 'The signature does not match the transaction and its public key.';
      prepared[i] = null;
      Object.assign(results[i]!, toResult(new CodedError('TX_SIGNATURE_INVALID', message)));
    });
    return prepared;
  }

  /** Decodes a transaction and runs the stateless checks. Returns null if it is rejected, and sets the result. */
  #prepare(bytes: Uint8Array, result: SubmitResult, source: Source): PreparedTransaction | null {
    const { mempool, nextHeight } = this.#keeper;
    try {
      const hash = transactionHash(bytes);
      result.hash = toHex(hash);
      const one = mempool.get(result.hash) ?? this.#decode(bytes, hash);
      checkStatelessRules(one, this.#keeper.rules, nextHeight);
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
  #admit(one: PreparedTransaction, tip: TipView, result: SubmitResult, source: Source): boolean {
    try {
      // Peers at other heights may have other owners, so gossip is not checked.
      if (source === 'submit') checkGovernance(this.#keeper.mempool, one, tip, this.#keeper.rules);
      admit(this.#keeper.mempool, one, tip, this.#keeper.recent, this.#keeper.rules, source === 'journal');
      return true;
    } catch (error) {
      Object.assign(result, refusalOf(error));
      return false;
    }
  }

  /** Copies the bytes, because a view would keep the whole received message in memory. */
  #decode(bytes: Uint8Array, hash: Uint8Array): PreparedTransaction {
    this.#verifier.decoding();
    return prepareTransaction(Uint8Array.from(bytes), hash);
  }

  /** Warns operators about double signing, which a copied key or a lost signer record can cause. */
  #warnIfEvidence(one: PreparedTransaction): PreparedTransaction {
    const evidence = getEvidence(one);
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
    const { mempool, journal } = this.#keeper;
    const told = results.filter(({ code }) => code === RESULT_OK || code === RESULT_DUPLICATE);
    const hashes = new Set(told.map(({ hash }) => hash).filter((hash) => !mempool.isJournaled(hash)));
    const missing = [...hashes].map((hash) => mempool.get(hash)).filter((one) => one !== undefined);
    if (missing.length === 0) return [];
    const transactions = missing.map(({ bytes }) => bytes);
    await journal.append(joinByteList(transactions), () => {
      for (const { hashHex } of missing) mempool.markJournaled(hashHex);
    });
    const gone = missing.filter(({ hashHex }) => mempool.get(hashHex) === undefined);
    journal.forget(joinHashes(gone.map(({ hash }) => hash)));
    return transactions;
  }
}

/** The result for a rejection. For a duplicate, it has the hash of the version that is kept. */
function refusalOf(error: unknown): Partial<SubmitResult> {
  const result = toResult(error);
  return result.code === RESULT_DUPLICATE ? { ...result, hash: String((error as CodedError).data.hash) } : result;
}
