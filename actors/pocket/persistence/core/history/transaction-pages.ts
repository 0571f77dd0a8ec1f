import { fieldBytes, writeTransactionHead } from '#chain/blocks/body.ts';
import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { HASH_BYTES, MAX_BLOCK_BYTES } from '#chain/encoding/sizes.ts';
import { FROM_AT, TO_AT } from '#chain/transactions/plain-transfer.ts';
import {
  HEIGHT_BYTES,
  PARTIES_BYTES,
  type PackedReceipts,
  type ReceiptDetail,
  type ReceiptRow,
  storedError,
} from '#chain/transactions/receipts.ts';
import { signedPart } from '#chain/transactions/transaction.ts';
import { sha3_256 } from '#wasm/hash/hash.ts';
import { copyBytes, copyWords, equalWords, type Slices, viewOf } from '#wasm/slices.ts';
import {
  IS_DETAILED,
  IS_LONG,
  LENGTH_AT,
  LONG_LENGTH_BYTES,
  PAGE_TRANSACTIONS,
  RECORD_BYTES,
  START_AT,
  VALID_UNTIL_AT,
} from './layout.ts';

const DETAIL_HEAD_BYTES = 11;

const TRANSFER = 'utility.MessageSend';
const TRANSFER_URL = Buffer.from(`type.googleapis.com/${TRANSFER}`);
const URL_VIEW = viewOf(TRANSFER_URL);
/** Its offset in the bytes of a transfer. */
const URL_AT = 4;

const FOREVER = 2n ** 63n - 1n;

/** A row of table `block_page`, without its key. */
export interface Page {
  readonly items: number;
  readonly data: Uint8Array;
  /** The last valid height of its evidence and unbound transactions, which can outlast the replay window. */
  readonly lastsUntil?: bigint | undefined;
}

export interface StoredTransaction extends Omit<ReceiptRow, 'replayKey'> {
  readonly bytes: Uint8Array;
}

/** The receipt columns that are stored. A replay key follows from the transaction's bytes. */
export type StoredReceipts = Omit<PackedReceipts, 'replayKeys'>;

/**
 * A page holds consecutive transactions of one block. The SQL views read this layout too (migration 16), so it changes
 * only with a migration. Integers are big-endian.
 *
 * - One record per transaction: hash (32), last valid height (8), offset of its content in the page (4), length of the
 *   transaction (2). The top bit of the length is set if the content is detailed.
 *   A length that does not fit is written as 32,767, and stands in the 4 bytes before the content.
 * - Plain content, for a successful transfer: its bytes without the type URL. The signer and recipient are read
 *   from them.
 * - Detailed content: its bytes; code (4); the lengths of the error (4), signer (1), recipient (1) and message
 *   type (1); then the signer, recipient, message type and error.
 */
export function encodeTransactionPages(transactions: Slices, receipts: StoredReceipts): Page[] {
  const details = new Map(receipts.details.map((detail) => [detail.index, detail]));
  const pages: Page[] = [];
  for (let first = 0; first < transactions.starts.length; first += PAGE_TRANSACTIONS) {
    pages.push(encodePage(transactions, receipts, details, first));
  }
  return pages;
}

function encodePage(
  transactions: Slices,
  receipts: StoredReceipts,
  details: ReadonlyMap<number, ReceiptDetail>,
  first: number,
): Page {
  const { bytes, starts, ends } = transactions;
  const items = Math.min(PAGE_TRANSACTIONS, starts.length - first);
  const [source, parties] = [viewOf(bytes), viewOf(receipts.parties)];
  const suffixes: (Uint8Array | null)[] = [];
  let size = items * RECORD_BYTES;
  for (let index = first; index < first + items; index++) {
    const isUsual = hasUsualLayout(source, starts[index]!, ends[index]!, parties, index);
    const detail = details.get(index) ?? (isUsual ? null : transferDetail(receipts.parties, index));
    const suffix = detail === null ? null : encodeDetail(detail);
    suffixes.push(suffix);
    const length = ends[index]! - starts[index]!;
    size += length + (length < IS_LONG ? 0 : LONG_LENGTH_BYTES) + (suffix?.length ?? -TRANSFER_URL.length);
  }
  const data = Buffer.allocUnsafe(size);
  const [view, hashes, validUntil] = [viewOf(data), viewOf(receipts.hashes), viewOf(receipts.validUntil)];
  let lastsUntil: bigint | undefined;
  for (let item = 0, at = items * RECORD_BYTES; item < items; item++) {
    const index = first + item;
    const record = item * RECORD_BYTES;
    const start = starts[index]!;
    const end = ends[index]!;
    const suffix = suffixes[item] ?? null;
    copyWords(hashes, index * HASH_BYTES, view, record, HASH_BYTES);
    copyWords(validUntil, index * HEIGHT_BYTES, view, record + VALID_UNTIL_AT, HEIGHT_BYTES);
    if (end - start >= IS_LONG) at = data.writeUInt32BE(end - start, at);
    view.setUint32(record + START_AT, at);
    view.setUint16(record + LENGTH_AT, Math.min(end - start, IS_LONG) | (suffix === null ? 0 : IS_DETAILED));
    if (suffix === null) {
      at = copyBytes(bytes, start, start + URL_AT, data, at);
      at = copyBytes(bytes, start + URL_AT + TRANSFER_URL.length, end, data, at);
    } else {
      at = copyBytes(suffix, 0, suffix.length, data, copyBytes(bytes, start, end, data, at));
    }
    if (view.getInt32(record + VALID_UNTIL_AT + 4) === 0 && view.getInt32(record + VALID_UNTIL_AT) === 0) {
      lastsUntil = FOREVER;
    } else if (suffix !== null && details.get(index)?.signer.length === 0) {
      const last = data.readBigInt64BE(record + VALID_UNTIL_AT);
      if (last > (lastsUntil ?? 0n)) lastsUntil = last;
    }
  }
  return { items, data, lastsUntil };
}

/** True if a transfer has its fields at the usual offsets. A very long amount shifts them. */
function hasUsualLayout(source: DataView, start: number, end: number, parties: DataView, index: number): boolean {
  return (
    start + TO_AT + ADDRESS_BYTES <= end &&
    equalWords(source, start + URL_AT, URL_VIEW, 0, TRANSFER_URL.length) &&
    equalWords(source, start + FROM_AT, parties, index * PARTIES_BYTES, ADDRESS_BYTES) &&
    equalWords(source, start + TO_AT, parties, index * PARTIES_BYTES + ADDRESS_BYTES, ADDRESS_BYTES)
  );
}

function transferDetail(parties: Uint8Array, index: number): ReceiptDetail {
  const at = index * PARTIES_BYTES;
  const signer = parties.subarray(at, at + ADDRESS_BYTES);
  const recipient = parties.subarray(at + ADDRESS_BYTES, at + PARTIES_BYTES);
  return { index, code: 0, error: '', signer, recipient, messageType: TRANSFER };
}

function encodeDetail({ code, error, signer, recipient, messageType }: ReceiptDetail): Uint8Array {
  const text = Buffer.from(storedError(error));
  const type = Buffer.from(messageType);
  const head = Buffer.allocUnsafe(DETAIL_HEAD_BYTES);
  head.writeInt32BE(code, 0);
  head.writeUInt32BE(text.length, 4);
  head.set([signer.length, recipient.length, type.length], 8);
  return Buffer.concat([head, signer, recipient, type, text]);
}

/** @throws RangeError if the page is damaged */
export function decodeTransactionPage({ items, data }: Page): StoredTransaction[] {
  const view = viewOf(data);
  const transactions: StoredTransaction[] = [];
  for (let record = 0; record < items * RECORD_BYTES; record += RECORD_BYTES) {
    const hash = data.subarray(record, record + HASH_BYTES);
    const validUntilHeight = view.getBigUint64(record + VALID_UNTIL_AT);
    const start = view.getUint32(record + START_AT);
    const length = lengthOf(view, record);
    const content = isPlain(view, record) ? decodePlain(data, start, length) : decodeDetailed(data, start, length);
    transactions.push({ hash, validUntilHeight, ...content });
  }
  return transactions;
}

/** The transactions of a block's pages in the buffer of its body, without an object for each. @throws RangeError */
export function decodeBody(pages: readonly Page[]): Slices {
  let [count, size] = [0, 0];
  for (const { items, data } of pages) {
    const view = viewOf(data);
    for (let record = 0; record < items * RECORD_BYTES; record += RECORD_BYTES) {
      size += fieldBytes(lengthOf(view, record));
      count++;
    }
  }
  if (size > MAX_BLOCK_BYTES) throw new RangeError('The pages hold more than a block.');
  const [bytes, starts, ends] = [new Uint8Array(size), new Uint32Array(count), new Uint32Array(count)];
  let [index, at] = [0, 0];
  for (const { items, data } of pages) {
    const view = viewOf(data);
    for (let record = 0; record < items * RECORD_BYTES; record += RECORD_BYTES) {
      const start = view.getUint32(record + START_AT);
      const length = lengthOf(view, record);
      at = writeTransactionHead(bytes, at, length);
      if (isPlain(view, record)) restorePlain(data, start, length, bytes, at);
      else bytes.set(data.subarray(start, start + length), at);
      starts[index] = at;
      at += length;
      ends[index++] = at;
    }
  }
  return { bytes, starts, ends };
}

function lengthOf(page: DataView, record: number): number {
  const length = page.getUint16(record + LENGTH_AT) & IS_LONG;
  return length === IS_LONG ? page.getUint32(page.getUint32(record + START_AT) - LONG_LENGTH_BYTES) : length;
}

function isPlain(page: DataView, record: number): boolean {
  return page.getUint16(record + LENGTH_AT) < IS_DETAILED;
}

/** Writes the transfer whose plain content is at `start` to `target`. */
function restorePlain(data: Uint8Array, start: number, length: number, target: Uint8Array, at: number): void {
  copyBytes(data, start, start + URL_AT, target, at);
  target.set(TRANSFER_URL, at + URL_AT);
  target.set(data.subarray(start + URL_AT, start + length - TRANSFER_URL.length), at + URL_AT + TRANSFER_URL.length);
}

type Content = Omit<StoredTransaction, 'hash' | 'validUntilHeight'>;

function decodePlain(data: Uint8Array, start: number, length: number): Content {
  const bytes = Buffer.allocUnsafe(length);
  restorePlain(data, start, length, bytes, 0);
  const signer = bytes.subarray(FROM_AT, FROM_AT + ADDRESS_BYTES);
  const recipient = bytes.subarray(TO_AT, TO_AT + ADDRESS_BYTES);
  return { bytes, code: 0, error: '', signer, recipient, messageType: TRANSFER };
}

function decodeDetailed(data: Uint8Array, start: number, length: number): Content {
  const page = Buffer.from(data.buffer, data.byteOffset, data.length);
  const head = start + length;
  const signerAt = head + DETAIL_HEAD_BYTES;
  const recipientAt = signerAt + page.readUInt8(head + 8);
  const typeAt = recipientAt + page.readUInt8(head + 9);
  const errorAt = typeAt + page.readUInt8(head + 10);
  return {
    bytes: page.subarray(start, head),
    code: page.readInt32BE(head),
    error: page.toString('utf8', errorAt, errorAt + page.readUInt32BE(head + 4)),
    signer: page.subarray(signerAt, recipientAt),
    recipient: page.subarray(recipientAt, typeAt),
    messageType: page.toString('utf8', typeAt, errorAt),
  };
}

export function withReplayKey<T extends { readonly bytes: Uint8Array }>(transaction: T): T & { replayKey: Uint8Array } {
  return { ...transaction, replayKey: sha3_256(signedPart(transaction.bytes)) };
}
