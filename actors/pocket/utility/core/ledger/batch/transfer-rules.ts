import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { isGroupAddress } from '#chain/state/groups/group.ts';
import { PARTIES_BYTES } from '#chain/transactions/receipts.ts';
import { equalRanges } from '#wasm/slices.ts';
import { type LedgerRules, poolsAt, transferFee } from '../rules.ts';
import type { TransactionBatch } from './transaction-batch.ts';

/** The stateless rules of one height, as far as they concern plain transfers. */
export class TransferRules {
  readonly fee: bigint;
  readonly #height: number;
  readonly #lastHeight: number;
  readonly #pools: Uint8Array;
  readonly #allowsOptionalFields: boolean;

  constructor(rules: LedgerRules, height: bigint) {
    this.fee = transferFee(rules);
    this.#height = Number(height);
    this.#lastHeight = Number(height + rules.txWindowBlocks);
    this.#pools = fromHex(poolsAt(rules, height).join(''));
    this.#allowsOptionalFields = hasRule(rules.version, 'memoAndMaxFee');
  }

  /** True only for a plain transfer that passes `checkStatelessRules`, which decides all other cases. */
  allows(batch: TransactionBatch, index: number): boolean {
    const last = batch.lastHeights[index]!;
    if (!batch.isPlain(index) || last < this.#height || last > this.#lastHeight) return false;
    if (!this.#allowsOptionalFields && batch.hasOptionalFields(index)) return false;
    if (isGroupAddress(batch.parties, index * PARTIES_BYTES)) return false;
    const recipient = index * PARTIES_BYTES + ADDRESS_BYTES;
    for (let at = 0; at < this.#pools.length; at += ADDRESS_BYTES) {
      if (equalRanges(batch.parties, recipient, this.#pools, at, ADDRESS_BYTES)) return false;
    }
    return true;
  }
}
