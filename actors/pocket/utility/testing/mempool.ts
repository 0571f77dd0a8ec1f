import { hexHashes } from '#chain/encoding/hash-list.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { packAmounts } from '#chain/state/balance-list.ts';
import { toArrays, viewOf } from '#wasm/slices.ts';
import type { BlockLimits } from '../core/ledger/block-space.ts';
import { type PreparedTransaction, prepareTransaction } from '../core/ledger/prepared-transaction.ts';
import type { Entry } from '../core/mempool/entry-store.ts';
import { Mempool, type MempoolLimits } from '../core/mempool/mempool.ts';
import { NETWORK } from './fixtures.ts';
import { batchOf } from './ledger.ts';

/** Room for ordinary transactions only, unless `limits` adds more. */
export function blockLimits(limits: Partial<BlockLimits> = {}): BlockLimits {
  return { bytes: 1e6, overheadBytes: 0, transactions: 99, claims: 0, proofs: 0, reports: 0, ibcBytes: 0, ...limits };
}

/** A mempool whose transactions go in and come out as objects. */
export class TestMempool {
  readonly real: Mempool;

  constructor(limits: MempoolLimits) {
    this.real = new Mempool(limits, NETWORK);
  }

  checkRoom(one: PreparedTransaction): void {
    this.real.checkRoom(batchOf([one]), 0);
  }

  add(one: PreparedTransaction, cost: bigint, balance: bigint, isJournaled: boolean): void {
    const entry = this.real.add(batchOf([one]), 0, cost, balance);
    if (isJournaled) this.real.markJournaled(entry);
  }

  /** Adds a funded transaction, or throws if there is no room for it. */
  admit(one: PreparedTransaction): void {
    this.checkRoom(one);
    this.add(one, 1n, 1_000n, false);
  }

  /** The hex hash of the pending transaction with the same replay key. */
  sameAs({ replayKey }: PreparedTransaction): string | undefined {
    const entry = this.real.store.find(replayKey, 0);
    return entry < 0 ? undefined : hexHashes(this.real.store.hashesOf([entry]))[0];
  }

  /** Returns the number of dropped transactions. */
  dropUnpayable(sender: string, balance: bigint, feeOf: () => bigint): number {
    this.real.setBalance(fromHex(sender), 0, viewOf(packAmounts([balance])), 0);
    return this.real.dropUnpayable(feeOf).count;
  }

  candidates(limits: BlockLimits): PreparedTransaction[] {
    return this.#decode(this.real.candidates(limits));
  }

  page(offset: number, limit: number): PreparedTransaction[] {
    return this.#decode(this.real.page(offset, limit));
  }

  #decode(entries: readonly Entry[]): PreparedTransaction[] {
    return toArrays(this.real.store.toBatch(entries).transactions).map((bytes) => prepareTransaction(bytes));
  }
}
