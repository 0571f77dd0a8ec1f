import { availableParallelism } from 'node:os';
import type { Clock } from '../../../runtime/clock.ts';
import { CodedError } from '../../../runtime/errors.ts';
import { verify, verifyBatch } from '../../../wasm/ed25519/ed25519.ts';
import { type SignedMessage, VerifyPool } from '../../../wasm/ed25519/verify-pool.ts';
import { LruMap } from '../../../wasm/lru.ts';
import { toHex } from '../chain/encoding/hex.ts';
import type { Actor } from '../chain/state/actor.ts';
import { type Evidence, verifyEvidence } from '../chain/transactions/evidence.ts';
import { signedPart } from '../chain/transactions/transaction.ts';
import { getEvidence, type PreparedTransaction } from './core/prepared-transaction.ts';
import type { RelayOverlay } from './core/relays/relay-overlay.ts';
import { preverifyRecord } from './core/relays/submissions.ts';
import type { UtilityMetrics } from './metrics.ts';

/**
 * Cached results by transaction hash, about 1 MB. Two blocks' worth is enough, because mempool entries cache their own.
 */
const REMEMBERED = 4_096;
/** Work per slice before the thread yields, in signature verifications of 80 µs: about 3 ms. */
const SLICE = 40;
/** The batch size on this thread: 4 ms. Each signature costs a quarter less than in batches of 64. */
const IN_PLACE = 256;
/** The batch size for the pool: an eighth of its capacity. */
const AHEAD = 1024;
/** Hashing and decoding take about 13 µs. */
const DECODING_COST = 1 / 6;

/** Cores reserved for p2p, utility, persistence and the database. */
const ACTOR_CORES = 4;
/** More threads would only wait for the decoding thread. */
const THREADS_MAX = 8;

function spareCores(): number {
  return Math.min(THREADS_MAX, Math.max(0, availableParallelism() - ACTOR_CORES));
}

/** Verifies each signature once, and yields the thread between slices of work. */
export class Verifier {
  readonly #clock: Clock;
  readonly #metrics: UtilityMetrics;
  /** Worker threads for large batches. Undefined if there are no spare cores. */
  readonly #pool: VerifyPool | undefined;
  /** The hash covers the signature, so a cached result never goes stale. */
  readonly #verdicts = new LruMap<string, boolean>(REMEMBERED);

  constructor(clock: Clock, metrics: UtilityMetrics, threads = spareCores()) {
    this.#clock = clock;
    this.#metrics = metrics;
    this.#pool = threads > 0 ? new VerifyPool({ threads }) : undefined;
  }

  async stop(): Promise<void> {
    await this.#pool?.close();
  }

  /**
   * Batch-verifies the signatures that are not cached, which is four times as fast as one by one. `isValid` then returns
   * the results.
   */
  async verifyBatch(prepared: readonly PreparedTransaction[]): Promise<void> {
    const signed = prepared.filter(({ payer }) => payer !== null);
    const unknown = signed.filter((one) => this.#known(one) === null);
    if (unknown.length < signed.length)
      this.#metrics.signatures.inc({ result: 'known' }, signed.length - unknown.length);
    const left = await this.#inPool(unknown);
    for (let from = 0; from < left.length; from += IN_PLACE) {
      if (from > 0) await this.#pause();
      const batch = left.slice(from, from + IN_PLACE);
      const verdicts = this.#timed(() => verifyBatch(batch.map(signedMessage)));
      this.#learn(batch, verdicts);
    }
  }

  /** Verifies as many as the pool accepts. @returns the rest, or all if there is no pool */
  async #inPool(unknown: readonly PreparedTransaction[]): Promise<readonly PreparedTransaction[]> {
    let from = 0;
    for (; from < unknown.length && this.#pool?.ready; from += AHEAD) {
      const batch = unknown.slice(from, from + AHEAD);
      try {
        const verdicts = await this.#pool.verifyBatch(batch.map(signedMessage));
        this.#learn(batch, verdicts);
      } catch {
        break; // The pool is full, or its threads are failing.
      }
    }
    return unknown.slice(from);
  }

  /** Processes the items in order, and yields between slices. */
  async forEachSliced<T>(items: readonly T[], work: (item: T, index: number) => void): Promise<void> {
    let spent = 0;
    for (const [index, item] of items.entries()) {
      if (spent >= SLICE) {
        await this.#pause();
        spent = 0;
      }
      this.#cost = 0;
      work(item, index);
      spent += this.#cost;
    }
  }

  /** Adds the cost of decoding one transaction to the current slice. */
  decoding(): void {
    this.#cost += DECODING_COST;
  }

  /**
   * True if the signature is valid, and for evidence, which is verified separately. Adds its cost to the current slice.
   */
  isValid(prepared: PreparedTransaction): boolean {
    if (prepared.payer === null) return true;
    return this.#verdict(prepared, 1, () => {
      const { publicKey, message, signature } = signedMessage(prepared);
      return verify(publicKey, message, signature);
    });
  }

  /**
   * Verifies evidence against the keys in the state. Unknown offenders are left for the ledger to reject.
   * @param refused called for each invalid piece, with its index
   */
  verifyEvidence(
    prepared: readonly (PreparedTransaction | null)[],
    validators: ReadonlyMap<string, Actor>,
    refused: (error: CodedError, index: number) => void,
  ): Promise<void> {
    return this.forEachSliced(prepared, (one, index) => {
      const evidence = one === null ? null : getEvidence(one);
      const offender = evidence === null ? undefined : validators.get(toHex(evidence.address));
      if (offender === undefined || this.#isProven(one!, evidence!, offender.publicKey)) return;
      const message = `A signature in evidence ${one!.hashHex} was not made by the accused validator.`;
      refused(new CodedError('EVIDENCE_SIGNATURE_INVALID', message), index);
    });
  }

  /** Verifies the relay records in proofs, and caches the results for the ledger. */
  verifyRecords(prepared: readonly (PreparedTransaction | null)[], book: RelayOverlay): Promise<void> {
    return this.forEachSliced(prepared, (one) => {
      if (one !== null && preverifyRecord(book, one)) this.#cost += 2;
    });
  }

  /** An address has only one key, so the result can be cached. */
  #isProven(prepared: PreparedTransaction, evidence: Evidence, publicKey: Uint8Array): boolean {
    return this.#verdict(prepared, 2, () => verifyEvidence(evidence, publicKey, prepared.transaction.networkId));
  }

  #verdict(prepared: PreparedTransaction, cost: number, judge: () => boolean): boolean {
    const known = this.#known(prepared);
    if (known !== null) return known;
    const valid = this.#timed(judge);
    this.#cost += cost;
    this.#learn([prepared], [valid]);
    return valid;
  }

  /** Null if this transaction has not been verified yet. */
  #known(prepared: PreparedTransaction): boolean | null {
    prepared.isValid ??= this.#verdicts.get(prepared.hashHex) ?? null;
    return prepared.isValid;
  }

  #learn(prepared: readonly PreparedTransaction[], verdicts: readonly boolean[]): void {
    for (const [i, one] of prepared.entries()) {
      one.isValid = verdicts[i]!;
      this.#verdicts.set(one.hashHex, one.isValid);
    }
    const valid = verdicts.filter((verdict) => verdict).length;
    this.#metrics.signatures.inc({ result: 'valid' }, valid);
    this.#metrics.signatures.inc({ result: 'invalid' }, verdicts.length - valid);
  }

  #timed<T>(work: () => T): T {
    const beganNs = this.#clock.monotonicNs();
    const result = work();
    this.#metrics.verify_seconds.observe(Number(this.#clock.monotonicNs() - beganNs) / 1e9);
    return result;
  }

  /** The cost of the current item. `work` is synchronous, so interleaved loops can share this field. */
  #cost = 0;

  #pause(): Promise<void> {
    return new Promise((resolve) => this.#clock.after(0, resolve));
  }
}

function signedMessage({ transaction, bytes }: PreparedTransaction): SignedMessage {
  const { publicKey, signature } = transaction;
  return { publicKey, message: signedPart(bytes), signature };
}
