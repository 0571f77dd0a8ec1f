import { splitBlock, splitBody } from '#chain/blocks/body.ts';
import { hashAt } from '#chain/encoding/hash-list.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { isInvalidData } from '#chain/encoding/invalid-data.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { ABSENT } from '#wasm/key-table.ts';
import { concatBytes, type Slices } from '#wasm/slices.ts';
import type { BatchView } from './core/ledger/batch/batch-ledger.ts';
import { RecentTransfers } from './core/ledger/batch/recent-transfers.ts';
import type { TransactionBatch } from './core/ledger/batch/transaction-batch.ts';
import { RelayOverlay } from './core/ledger/relays/relay-overlay.ts';
import type { LedgerRules } from './core/ledger/rules.ts';
import type { Mempool } from './core/mempool/mempool.ts';
import type { UtilityMetrics } from './metrics.ts';
import type { Verifier } from './verifier.ts';

/** Decodes the transactions of other nodes' blocks, and verifies the signatures that are new to this node. */
export class BlockChecker {
  readonly #mempool: Mempool;
  #recent: RecentTransfers;
  readonly #verifier: Verifier;
  readonly #metrics: UtilityMetrics;

  constructor(mempool: Mempool, recent: RecentTransfers, verifier: Verifier, metrics: UtilityMetrics) {
    this.#mempool = mempool;
    this.#recent = recent;
    this.#verifier = verifier;
    this.#metrics = metrics;
  }

  /** @throws CodedError BLOCK_INVALID */
  async check(transactions: Slices): Promise<TransactionBatch> {
    const batch = await this.#verifier.hash(transactions, this.#recent);
    this.#mempool.store.shareDecodings(batch);
    await this.#verifier.decode(batch, (_, error) => {
      throw asBlockInvalid(error);
    });
    const unknown = this.#findUnverified(batch);
    if (unknown.length < batch.count) this.#metrics.signatures.inc({ result: 'known' }, batch.count - unknown.length);
    const [forged] = await this.#verifier.findForged(batch, unknown);
    if (forged !== undefined) {
      const message = `transaction ${toHex(hashAt(batch.hashes, forged))} has an invalid signature`;
      throw asBlockInvalid(new CodedError('TX_SIGNATURE_INVALID', message));
    }
    return batch;
  }

  /** Verifies evidence and relay records, whose keys are in the state. @throws CodedError BLOCK_INVALID */
  async checkWithState(batch: TransactionBatch, view: BatchView, rules: LedgerRules, height: bigint): Promise<void> {
    await this.#verifier.verifyEvidence(batch, batch.others, view.validators, (_, error) => {
      throw asBlockInvalid(error);
    });
    if (view.relays !== null && batch.decodeOthers().some(({ claim }) => claim !== null)) {
      await this.#verifier.verifyRecords(batch, batch.others, new RelayOverlay(view.relays, rules.relays!, height));
    }
  }

  /**
   * Parses, hashes and verifies the transactions of several small blocks in one batch. Later checks recall only these
   * transfers, so the checker must serve no other blocks. Faults are left for their execution to report.
   */
  async preverify(blocks: readonly Uint8Array[]): Promise<void> {
    try {
      this.#recent = new RecentTransfers();
      const batch = await this.check(splitBody(concatBytes(blocks.map((block) => splitBlock(block).body))));
      batch.keepIn(this.#recent);
    } catch (error) {
      if (!isInvalidData(error)) throw error;
    }
  }

  #findUnverified(batch: TransactionBatch): number[] {
    const { store } = this.#mempool;
    const unknown: number[] = [];
    for (let index = 0; index < batch.count; index++) {
      if (store.findExactly(batch, index) === ABSENT) unknown.push(index);
    }
    return unknown;
  }
}

/** Turns a coded error from a decoder or the ledger into BLOCK_INVALID. Faults of this node pass through. */
export function asBlockValidation<T>(action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw asBlockInvalid(error);
  }
}

export function asBlockInvalid(error: unknown): unknown {
  if (!isInvalidData(error)) return error;
  const { code, message, data } = toErrorRecord(error);
  const reason = `${code}: ${message}`;
  return new CodedError('BLOCK_INVALID', `The block is invalid: ${reason}`, { ...data, reason }, { cause: error });
}
