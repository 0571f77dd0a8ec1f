import { hashSlices } from '../../../../../wasm/hash/hash-slices.ts';
import { copyWords, equalWords, type Slices, viewOf } from '../../../../../wasm/slices.ts';
import { ADDRESS_BYTES } from '../../../chain/encoding/address.ts';
import type { HashList } from '../../../chain/encoding/hash-list.ts';
import { HASH_BYTES, PUBLIC_KEY_BYTES } from '../../../chain/encoding/sizes.ts';
import { FROM_AT, KEY_AT, PlainTransferReader, TO_AT } from '../../../chain/transactions/plain-transfer.ts';
import { PARTIES_BYTES } from '../../../chain/transactions/receipts.ts';

/** What is derived from the bytes of plain transfers, with one row for each transaction. It depends on no state. */
export class TransferColumns {
  readonly hashes: HashList;
  readonly replayKeys: HashList;
  readonly parties: Uint8Array;
  /** These three are as in PlainTransferReader. */
  readonly amounts: Float64Array;
  readonly maxFees: Float64Array;
  readonly lastHeights: Float64Array;
  /** The offset of the signature field in a plain transfer whose key belongs to its sender. Otherwise 0. */
  readonly signatureFields: Uint32Array;

  constructor(count: number) {
    this.hashes = new Uint8Array(count * HASH_BYTES);
    this.replayKeys = new Uint8Array(count * HASH_BYTES);
    this.parties = new Uint8Array(count * PARTIES_BYTES);
    this.amounts = new Float64Array(count);
    this.maxFees = new Float64Array(count);
    this.lastHeights = new Float64Array(count);
    this.signatureFields = new Uint32Array(count);
  }

  /** Fills the rows of the plain transfers among these ascending indexes, except for their two digests. */
  read({ bytes, starts, ends }: Slices, indexes: readonly number[], networkId: string): void {
    const reader = new PlainTransferReader(bytes, networkId);
    const source = viewOf(bytes);
    const parties = viewOf(this.parties);
    const keys = { bytes, starts: new Uint32Array(indexes.length), ends: new Uint32Array(indexes.length) };
    for (let at = 0; at < indexes.length; at++) {
      const index = indexes[at]!;
      const start = starts[index]!;
      const isPlain = reader.read(start, ends[index]!);
      keys.starts[at] = isPlain ? reader.signatureField + KEY_AT : start;
      keys.ends[at] = isPlain ? reader.signatureField + KEY_AT + PUBLIC_KEY_BYTES : start;
      if (!isPlain) continue;
      this.amounts[index] = reader.amount;
      this.maxFees[index] = reader.maxFee;
      this.lastHeights[index] = reader.lastHeight;
      this.signatureFields[index] = reader.signatureField - start;
      copyWords(source, start + FROM_AT, parties, index * PARTIES_BYTES, ADDRESS_BYTES);
      copyWords(source, start + TO_AT, parties, index * PARTIES_BYTES + ADDRESS_BYTES, ADDRESS_BYTES);
    }
    this.#checkKeys(keys, indexes);
  }

  /** Copies the rows `[first, end)` of `source` to the rows from `to` on. */
  copyRows(source: TransferColumns, first: number, end: number, to: number): void {
    this.hashes.set(source.hashes.subarray(first * HASH_BYTES, end * HASH_BYTES), to * HASH_BYTES);
    this.replayKeys.set(source.replayKeys.subarray(first * HASH_BYTES, end * HASH_BYTES), to * HASH_BYTES);
    this.parties.set(source.parties.subarray(first * PARTIES_BYTES, end * PARTIES_BYTES), to * PARTIES_BYTES);
    this.amounts.set(source.amounts.subarray(first, end), to);
    this.maxFees.set(source.maxFees.subarray(first, end), to);
    this.lastHeights.set(source.lastHeights.subarray(first, end), to);
    this.signatureFields.set(source.signatureFields.subarray(first, end), to);
  }

  #checkKeys(keys: Slices, indexes: readonly number[]): void {
    const digests = viewOf(hashSlices('sha256', keys));
    const parties = viewOf(this.parties);
    for (let at = 0; at < indexes.length; at++) {
      const index = indexes[at]!;
      const isOwnKey = equalWords(digests, at * HASH_BYTES, parties, index * PARTIES_BYTES, ADDRESS_BYTES);
      if (!isOwnKey) this.signatureFields[index] = 0;
    }
  }
}
