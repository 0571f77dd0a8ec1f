import { closeSync, fdatasync, openSync, truncateSync, writeSync } from 'node:fs';
import { open, rename, rm, unlink } from 'node:fs/promises';
import { promisify } from 'node:util';
import { crc32 } from 'node:zlib';
import { toHex } from '#chain/encoding/hex.ts';
import { decodeCountedRelay, MAX_RECORD_BYTES } from '#chain/relays/counted-relay.ts';
import { decodeRelayMeta } from '#chain/relays/relay.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { MINER_ERRORS } from '../errors.ts';

/** Each record is preceded by its length and its CRC-32, which the runtime computes natively. */
const HEAD_BYTES = 8;
/** Bytes per read. The thread does other work between reads. */
const CHUNK_BYTES = 2 ** 20;

const sync = promisify(fdatasync);

/**
 * The relays of one claim, in an append-only file. When `append` returns, the operating system has the data, so it
 * survives a crash of this process. After the next sync it also survives a power failure.
 */
export class RelayLog {
  readonly path: string;
  readonly #file: number;
  #bytes: number;
  #relays: number;
  #units: bigint;
  #isDirty = false;

  private constructor(path: string, { bytes, relays, units }: { bytes: number; relays: number; units: bigint }) {
    this.path = path;
    this.#bytes = bytes;
    this.#relays = relays;
    this.#units = units;
    this.#file = openSync(path, 'a', 0o600);
  }

  static create(path: string): RelayLog {
    return new RelayLog(path, { bytes: 0, relays: 0, units: 0n });
  }

  /** Opens an existing log and truncates a torn last record. No response was sent for that record. */
  static async reopen(path: string): Promise<RelayLog> {
    const found = { bytes: 0, relays: 0, units: 0n };
    for await (const records of readRecords(path)) {
      for (const record of records) {
        found.bytes += HEAD_BYTES + record.length;
        found.relays++;
        found.units += unitsOfRecord(record);
      }
    }
    truncateSync(path, found.bytes);
    return new RelayLog(path, found);
  }

  /** Atomically replaces the file at `path` with the records of `existing` and those of `pages` that it lacks. */
  static async merge(
    path: string,
    existing: RelayLog | undefined,
    pages: AsyncIterable<Uint8Array[]>,
  ): Promise<RelayLog> {
    const draftPath = `${path}.new`;
    await rm(draftPath, { force: true });
    const draft = RelayLog.create(draftPath);
    try {
      const known = new Set<string>();
      for await (const records of existing?.read() ?? []) {
        for (const record of records) known.add(toHex(sha256(record)));
        draft.append(records, 0n);
      }
      const isNew = (record: Uint8Array): boolean => known.size === 0 || !known.has(toHex(sha256(record)));
      for await (const records of pages) draft.append(records.filter(isNew), 0n);
      await draft.sync();
      await rename(draftPath, path);
    } finally {
      draft.close();
      await rm(draftPath, { force: true });
    }
    return RelayLog.reopen(path);
  }

  get relays(): number {
    return this.#relays;
  }

  /** Sum of the compute units. */
  get units(): bigint {
    return this.#units;
  }

  /** @throws RELAY_LOG_FAILED, in which case nothing was appended */
  append(records: readonly Uint8Array[], units: bigint): void {
    const bytes = framed(records);
    try {
      let written = 0;
      while (written < bytes.length) written += writeSync(this.#file, bytes, written);
    } catch (error) {
      // A partial record would hide all later ones.
      truncateSync(this.path, this.#bytes);
      throw new CodedError('RELAY_LOG_FAILED', `${MINER_ERRORS.RELAY_LOG_FAILED} ${toErrorRecord(error).message}`);
    }
    this.#bytes += bytes.length;
    this.#relays += records.length;
    this.#units += units;
    this.#isDirty = true;
  }

  /** Flushes the log to disk. */
  async sync(): Promise<void> {
    if (!this.#isDirty) return;
    this.#isDirty = false;
    await sync(this.#file);
  }

  /** All records in order, in batches. */
  read(): AsyncGenerator<Uint8Array[]> {
    return readRecords(this.path);
  }

  /** The session that the records name. Null if there are none. */
  async readSessionId(): Promise<Uint8Array | null> {
    for await (const [first] of this.read()) return decodeRelayMeta(decodeCountedRelay(first!).meta).sessionId;
    return null;
  }

  close(): void {
    closeSync(this.#file);
  }

  async remove(): Promise<void> {
    this.close();
    await unlink(this.path);
  }
}

export function unitsOfRecord(record: Uint8Array): bigint {
  return decodeRelayMeta(decodeCountedRelay(record).meta).computeUnits;
}

function framed(records: readonly Uint8Array[]): Buffer {
  const bytes = Buffer.allocUnsafe(records.reduce((sum, { length }) => sum + HEAD_BYTES + length, 0));
  let at = 0;
  for (const record of records) {
    bytes.writeUInt32BE(record.length, at);
    bytes.writeUInt32BE(crc32(record), at + 4);
    bytes.set(record, at + HEAD_BYTES);
    at += HEAD_BYTES + record.length;
  }
  return bytes;
}

/** Stops at the first incomplete record. */
async function* readRecords(path: string): AsyncGenerator<Uint8Array[]> {
  await using file = await open(path, 'r');
  let rest = Buffer.alloc(0);
  for (;;) {
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
    const { bytesRead } = await file.read(chunk, 0, CHUNK_BYTES);
    if (bytesRead === 0) return;
    const bytes = Buffer.concat([rest, chunk.subarray(0, bytesRead)]);
    const { records, used, isTorn } = split(bytes);
    if (records.length > 0) yield records;
    if (isTorn) return;
    rest = bytes.subarray(used);
  }
}

function split(bytes: Buffer): { records: Uint8Array[]; used: number; isTorn: boolean } {
  const records: Uint8Array[] = [];
  let used = 0;
  while (used + HEAD_BYTES <= bytes.length) {
    const length = bytes.readUInt32BE(used);
    if (length === 0 || length > MAX_RECORD_BYTES) return { records, used, isTorn: true };
    const end = used + HEAD_BYTES + length;
    if (end > bytes.length) break;
    const record = bytes.subarray(used + HEAD_BYTES, end);
    if (crc32(record) !== bytes.readUInt32BE(used + 4)) return { records, used, isTorn: true };
    records.push(record);
    used = end;
  }
  return { records, used, isTorn: false };
}
