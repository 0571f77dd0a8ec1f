import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import type { HashList } from '#chain/encoding/hash-list.ts';
import { HASH_BYTES, PUBLIC_KEY_BYTES } from '#chain/encoding/sizes.ts';
import { FROM_AT, KEY_AT, PlainTransferReader, TO_AT } from '#chain/transactions/plain-transfer.ts';
import { PARTIES_BYTES } from '#chain/transactions/receipts.ts';
import { sha256Batch } from '#wasm/hash/sha256-batch.ts';
import { copyWords, equalRanges, type Slices, viewOf } from '#wasm/slices.ts';

const NUMBER_BYTES = Float64Array.BYTES_PER_ELEMENT;
/** Of all columns together. */
export const ROW_BYTES = 3 * NUMBER_BYTES + Uint32Array.BYTES_PER_ELEMENT + 2 * HASH_BYTES + PARTIES_BYTES;

/** The part of a batch that outlives its admission. */
export interface BatchRows {
  readonly transactions: Slices;
  readonly columns: TransferColumns;
}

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
    const buffer = new ArrayBuffer(count * ROW_BYTES);
    this.amounts = new Float64Array(buffer, 0, count);
    this.maxFees = new Float64Array(buffer, endOf(this.amounts), count);
    this.lastHeights = new Float64Array(buffer, endOf(this.maxFees), count);
    this.signatureFields = new Uint32Array(buffer, endOf(this.lastHeights), count);
    this.hashes = new Uint8Array(buffer, endOf(this.signatureFields), count * HASH_BYTES);
    this.replayKeys = new Uint8Array(buffer, endOf(this.hashes), count * HASH_BYTES);
    this.parties = new Uint8Array(buffer, endOf(this.replayKeys), count * PARTIES_BYTES);
  }

  /** Fills the rows of the plain transfers among these ascending indexes, except for their two digests. */
  read({ bytes, starts, ends }: Slices, indexes: readonly number[], networkId: string): void {
    const reader = new PlainTransferReader(bytes, networkId);
    const source = viewOf(bytes);
    const parties = viewOf(this.parties);
    const plain: number[] = [];
    for (const index of indexes) {
      const start = starts[index]!;
      if (!reader.read(start, ends[index]!)) continue;
      plain.push(index);
      this.amounts[index] = reader.amount;
      this.maxFees[index] = reader.maxFee;
      this.lastHeights[index] = reader.lastHeight;
      this.signatureFields[index] = reader.signatureField - start;
      copyWords(source, start + FROM_AT, parties, index * PARTIES_BYTES, ADDRESS_BYTES);
      copyWords(source, start + TO_AT, parties, index * PARTIES_BYTES + ADDRESS_BYTES, ADDRESS_BYTES);
    }
    this.#checkKeys(source, starts, plain);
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

  #checkKeys(source: DataView, starts: Uint32Array, indexes: readonly number[]): void {
    const { parties, signatureFields } = this;
    sha256Batch(
      indexes.length,
      PUBLIC_KEY_BYTES,
      (number, _, at, input) => {
        const index = indexes[number]!;
        copyWords(source, starts[index]! + signatureFields[index]! + KEY_AT, input, at, PUBLIC_KEY_BYTES);
      },
      (number, digests, at) => {
        const index = indexes[number]!;
        if (!equalRanges(digests, at, parties, index * PARTIES_BYTES, ADDRESS_BYTES)) signatureFields[index] = 0;
      },
    );
  }
}

function endOf({ byteOffset, byteLength }: ArrayBufferView): number {
  return byteOffset + byteLength;
}
