import { crc32 } from 'node:zlib';
import type { ByteList } from '#chain/encoding/byte-list.ts';
import type { HashList } from '#chain/encoding/hash-list.ts';
import type { Steps } from '#runtime/util/steps.ts';

/**
 * The layout of the mempool journal. Integers are big-endian.
 *
 *     file     header, records, then zeros up to its capacity
 *     header   "POTMJRN" and a version (8) | salt (8) | capacity (6) | CRC-32 of the above (4)
 *     record   salt (8) | CRC-32 of the rest (4) | payload length (4) | payload
 *     payload  length (4) | HashList of forgotten transactions, then for each batch: height (8) | length (4) | ByteList
 *
 * The salt is random for each file. It lets a reader find the records that follow a damaged one, and no transaction can
 * contain it. A record is flushed before the next is written, so only the last one can be torn.
 */
const MAGIC = Buffer.from('POTMJRN\x01', 'latin1');
export const SALT_BYTES = 8;
const CAPACITY_AT = 16;
const CAPACITY_BYTES = 6;
const HEADER_CRC_AT = 22;
export const HEADER_BYTES = 26;
const CRC_AT = 8;
const LENGTH_AT = 12;
const PAYLOAD_AT = 16;
/** The bytes to read, check or write between two turns of the event loop. A file can have 200 MB. */
export const STEP_BYTES = 2 ** 22;
export const ZEROS = new Uint8Array(2 ** 18);

/** Transactions that were valid when the chain was at `height`. */
export interface Batch {
  readonly height: bigint;
  readonly transactions: ByteList;
}

/** What one write adds. `forgotten` names transactions of earlier records. */
export interface JournalRecord {
  readonly forgotten: HashList;
  readonly batches: readonly Batch[];
}

export interface JournalContents {
  /** The intact records. They share memory with the file's bytes. */
  readonly records: JournalRecord[];
  /** `torn`: the last write was interrupted, so it was not acknowledged. `damaged`: acknowledged records are lost. */
  readonly condition: 'intact' | 'torn' | 'damaged';
}

export function encodeHeader(salt: Uint8Array, capacity: number): Buffer {
  const header = Buffer.concat([MAGIC, salt], HEADER_BYTES);
  header.writeUIntBE(capacity, CAPACITY_AT, CAPACITY_BYTES);
  header.writeUInt32BE(crc32(header.subarray(0, HEADER_CRC_AT)), HEADER_CRC_AT);
  return header;
}

export function encodeRecord(salt: Uint8Array, { forgotten, batches }: JournalRecord): Buffer {
  let length = PAYLOAD_AT + 4 + forgotten.length;
  for (const { transactions } of batches) length += 8 + 4 + transactions.length;
  const record = Buffer.allocUnsafe(length);
  record.set(salt);
  record.writeUInt32BE(length - PAYLOAD_AT, LENGTH_AT);
  let at = writeField(record, PAYLOAD_AT, forgotten);
  for (const { height, transactions } of batches) {
    at = writeField(record, record.writeBigUInt64BE(height, at), transactions);
  }
  record.writeUInt32BE(crc32(record.subarray(LENGTH_AT)), CRC_AT);
  return record;
}

/** Reads every intact record, including those after damage. Never throws. */
export function* decodeJournal(file: Buffer): Steps<JournalContents> {
  if (file.length < HEADER_BYTES + PAYLOAD_AT) return { records: [], condition: 'damaged' };
  const hasHeader =
    MAGIC.equals(file.subarray(0, MAGIC.length)) &&
    file.readUInt32BE(HEADER_CRC_AT) === crc32(file.subarray(0, HEADER_CRC_AT));
  const saltAt = hasHeader ? MAGIC.length : HEADER_BYTES;
  const salt = file.subarray(saltAt, saltAt + SALT_BYTES);
  const records: JournalRecord[] = [];
  let isDamaged = !hasHeader || file.readUIntBE(CAPACITY_AT, CAPACITY_BYTES) !== file.length;
  let end = HEADER_BYTES;
  // A salt can end in zeros, but something other than zeros follows it.
  const written = file.subarray(0, yield* findFreeSpace(file));
  for (let at = written.indexOf(salt, end); at !== -1; at = written.indexOf(salt, Math.max(end, at + 1))) {
    const payload = payloadAt(file, at);
    if (payload === null) continue;
    if (at !== end) isDamaged = true;
    records.push(decodePayload(payload));
    end = at + PAYLOAD_AT + payload.length;
    if (Math.floor(end / STEP_BYTES) > Math.floor(at / STEP_BYTES)) yield;
  }
  // The first record is flushed before the file gets its name, so it cannot be torn.
  if (isDamaged || records.length === 0) return { records, condition: 'damaged' };
  return { records, condition: written.subarray(end).every((byte) => byte === 0) ? 'intact' : 'torn' };
}

/** A position from which the file has only zeros. */
function* findFreeSpace(file: Buffer): Steps<number> {
  let start = file.length;
  while (start >= ZEROS.length && file.subarray(start - ZEROS.length, start).equals(ZEROS)) {
    start -= ZEROS.length;
    if ((file.length - start) % STEP_BYTES === 0) yield;
  }
  return start;
}

/** Null unless a whole record with a matching checksum starts at this position. */
function payloadAt(file: Buffer, at: number): Buffer | null {
  if (at + PAYLOAD_AT > file.length) return null;
  const end = at + PAYLOAD_AT + file.readUInt32BE(at + LENGTH_AT);
  if (end > file.length || end === at + PAYLOAD_AT) return null;
  if (file.readUInt32BE(at + CRC_AT) !== crc32(file.subarray(at + LENGTH_AT, end))) return null;
  return file.subarray(at + PAYLOAD_AT, end);
}

function decodePayload(payload: Buffer): JournalRecord {
  const forgotten = fieldAt(payload, 0);
  const batches: Batch[] = [];
  for (let at = 4 + forgotten.length; at < payload.length;) {
    const transactions = fieldAt(payload, at + 8);
    batches.push({ height: payload.readBigUInt64BE(at), transactions });
    at += 8 + 4 + transactions.length;
  }
  return { forgotten, batches };
}

/** Writes the bytes after their length, and returns the position after them. */
function writeField(target: Buffer, at: number, bytes: Uint8Array): number {
  target.set(bytes, target.writeUInt32BE(bytes.length, at));
  return at + 4 + bytes.length;
}

function fieldAt(source: Buffer, at: number): Uint8Array {
  return new Uint8Array(source.buffer, source.byteOffset + at + 4, source.readUInt32BE(at));
}
