import { randomBytes } from 'node:crypto';
import { closeSync, fdatasync, mkdirSync, openSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { CodedError, hasCode, toErrorRecord } from '../../../../runtime/errors.ts';
import { writeAll } from '../../../../runtime/io/files/write-all.ts';
import {
  decodeJournal,
  encodeHeader,
  encodeRecord,
  HEADER_BYTES,
  type JournalContents,
  type JournalRecord,
  SALT_BYTES,
} from './format.ts';

const FILE_MODE = 0o600;
const DIRECTORY_MODE = 0o700;
/** The least free space in a new file: about 4,000 transfers. */
const MIN_ROOM_BYTES = 2 ** 20;
/** Free space per byte that a rewrite copies. Rewrites therefore copy at most half as much as is appended. */
const ROOM_FACTOR = 2;
const ZEROS_BYTES = 2 ** 18;

/** Resolves when what was written to the file or directory survives a power failure. */
export type Flush = (fd: number) => Promise<void>;

export const flushToDisk: Flush = (fd) =>
  new Promise((resolve, reject) => fdatasync(fd, (error) => (error === null ? resolve() : reject(error))));

interface Tail {
  readonly fd: number;
  readonly salt: Uint8Array;
  readonly capacity: number;
  end: number;
}

/**
 * The journal's file. It is filled with zeros when it is created, so that an append changes no metadata and its flush
 * is one disk write. Only flushes leave this thread: a killed actor cannot write after its successor has started. Calls
 * must not overlap.
 */
export class JournalFile {
  readonly #path: string;
  readonly #flush: Flush;
  /** Null before the first rewrite, and after an error, when it is unknown what the disk holds. */
  #tail: Tail | null = null;

  constructor(path: string, flush: Flush) {
    this.#path = path;
    this.#flush = flush;
  }

  /** Where `read` keeps a copy of a damaged file. */
  get damagedPath(): string {
    return `${this.#path}.damaged`;
  }

  /** Reads the file, and copies it aside if it is damaged. @throws JOURNAL_IO */
  async read(): Promise<JournalContents> {
    try {
      const created = mkdirSync(dirname(this.#path), { recursive: true, mode: DIRECTORY_MODE });
      if (created !== undefined) await this.#flushDirectory(dirname(created));
      const bytes = readIfExists(this.#path);
      if (bytes === null) return { records: [], condition: 'intact' };
      // A killed writer may not have flushed its last record, which is about to count as durable.
      await this.#flushPath(this.#path, 'r+');
      await this.#flushDirectory(dirname(this.#path));
      const contents = decodeJournal(bytes);
      if (contents.condition === 'damaged') this.#keepCopy(bytes);
      return contents;
    } catch (cause) {
      throw this.#failure(cause);
    }
  }

  /** Appends a record durably. False, with nothing written, if the file must be rewritten. @throws JOURNAL_IO */
  async append(record: JournalRecord): Promise<boolean> {
    const tail = this.#tail;
    if (tail === null) return false;
    const bytes = encodeRecord(tail.salt, record);
    if (tail.end + bytes.length > tail.capacity) return false;
    try {
      writeAll(tail.fd, bytes, tail.end);
      await this.#flush(tail.fd);
    } catch (cause) {
      this.close();
      throw this.#failure(cause);
    }
    tail.end += bytes.length;
    return true;
  }

  /** Replaces the file, atomically and durably, with one that holds only this record. @throws JOURNAL_IO */
  async rewrite(record: JournalRecord): Promise<void> {
    this.close();
    const fresh = `${this.#path}.new`;
    const salt = randomBytes(SALT_BYTES);
    const bytes = encodeRecord(salt, record);
    const end = HEADER_BYTES + bytes.length;
    const capacity = end + Math.max(MIN_ROOM_BYTES, ROOM_FACTOR * bytes.length);
    try {
      const fd = createFile(fresh);
      this.#tail = { fd, salt, capacity, end };
      writeAll(fd, encodeHeader(salt, capacity), 0);
      writeAll(fd, bytes, HEADER_BYTES);
      const zeros = new Uint8Array(ZEROS_BYTES);
      for (let at = end; at < capacity; at += ZEROS_BYTES) writeAll(fd, zeros.subarray(0, capacity - at), at);
      await this.#flush(fd);
      renameSync(fresh, this.#path);
      await this.#flushDirectory(dirname(this.#path));
    } catch (cause) {
      // On a full disk, the partial file holds the last free space.
      if (this.#tail !== null) rmSync(fresh, { force: true });
      this.close();
      throw this.#failure(cause);
    }
  }

  close(): void {
    if (this.#tail !== null) closeSync(this.#tail.fd);
    this.#tail = null;
  }

  #keepCopy(bytes: Uint8Array): void {
    const fd = createFile(this.damagedPath);
    try {
      writeAll(fd, bytes, 0);
    } finally {
      closeSync(fd);
    }
  }

  async #flushDirectory(path: string): Promise<void> {
    // A directory cannot be opened on Windows, and need not be flushed there.
    if (process.platform !== 'win32') await this.#flushPath(path, 'r');
  }

  async #flushPath(path: string, flags: string): Promise<void> {
    const fd = openSync(path, flags);
    try {
      await this.#flush(fd);
    } finally {
      closeSync(fd);
    }
  }

  #failure(cause: unknown): CodedError {
    const path = this.#path;
    return new CodedError(
      'JOURNAL_IO',
      `Cannot use the mempool journal (${toErrorRecord(cause).message}). Check the free space, the disk and the owner of ${dirname(path)}.`,
      { path },
      { cause },
    );
  }
}

function readIfExists(path: string): Buffer | null {
  try {
    return readFileSync(path);
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return null;
    throw error;
  }
}

/** Never writes through an existing file, which could be a link. */
function createFile(path: string): number {
  rmSync(path, { force: true });
  return openSync(path, 'wx', FILE_MODE);
}
