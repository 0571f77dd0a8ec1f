import {
  closeSync,
  constants,
  fstatSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { writeAll } from '#runtime/io/files/write-all.ts';

/** Only the owner of the home directory may read the journal. */
const FILE_MODE = 0o600;
const DIRECTORY_MODE = 0o700;

/**
 * An append-only file that can also be replaced as a whole. Written data survives a process crash, including SIGKILL,
 * because it is in the page cache. Nothing is fsynced, so a power failure can lose the last few seconds.
 */
export class JournalFile {
  readonly #path: string;
  #fd: number;
  #length: number;

  private constructor(path: string, fd: number, length: number) {
    this.#path = path;
    this.#fd = fd;
    this.#length = length;
  }

  /** Opens the file, creating it and its directory if necessary. @throws CONSENSUS_JOURNAL_IO */
  static open(path: string): JournalFile {
    return guarded(path, () => {
      mkdirSync(dirname(path), { recursive: true, mode: DIRECTORY_MODE });
      const fd = openSync(path, constants.O_RDWR | constants.O_CREAT, FILE_MODE);
      return new JournalFile(path, fd, fstatSync(fd).size);
    });
  }

  /** In bytes. */
  get length(): number {
    return this.#length;
  }

  /** Reads the whole file, or its first bytes. @throws CONSENSUS_JOURNAL_IO */
  read(mostBytes = this.#length): Uint8Array {
    return guarded(this.#path, () => {
      const bytes = new Uint8Array(Math.min(mostBytes, this.#length));
      let done = 0;
      for (let read = -1; read !== 0 && done < bytes.length; done += read) {
        read = readSync(this.#fd, bytes, done, bytes.length - done, done);
      }
      return bytes.subarray(0, done);
    });
  }

  /** After an error, the file can end with a torn write. @throws CONSENSUS_JOURNAL_IO */
  append(bytes: Uint8Array): void {
    guarded(this.#path, () => writeAll(this.#fd, bytes, this.#length));
    this.#length += bytes.length;
  }

  /** Truncates the file to `length` bytes. @throws CONSENSUS_JOURNAL_IO */
  cut(length: number): void {
    guarded(this.#path, () => ftruncateSync(this.#fd, length));
    this.#length = length;
  }

  /** Replaces the contents in place. A crash can leave the file partial or empty. @throws CONSENSUS_JOURNAL_IO */
  restart(bytes: Uint8Array): void {
    this.cut(0);
    this.append(bytes);
  }

  /**
   * Replaces the contents atomically. On a busy disk this takes milliseconds, a hundred times as long as `restart`,
   * because file systems flush a file that is renamed over another.
   * @throws CONSENSUS_JOURNAL_IO
   */
  replace(bytes: Uint8Array): void {
    const fresh = `${this.#path}.new`;
    guarded(this.#path, () => {
      const fd = openSync(fresh, 'w+', FILE_MODE);
      try {
        writeAll(fd, bytes, 0);
        renameSync(fresh, this.#path);
      } catch (error) {
        closeSync(fd);
        rmSync(fresh, { force: true });
        throw error;
      }
      closeSync(this.#fd);
      this.#fd = fd;
    });
    this.#length = bytes.length;
  }

  close(): void {
    closeSync(this.#fd);
  }
}

function guarded<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (cause) {
    throw new CodedError(
      'CONSENSUS_JOURNAL_IO',
      `Cannot use the consensus journal (${toErrorRecord(cause).message}). Check the owner of ${dirname(path)}, the disk and the free space, or change consensus.journal_file.`,
      { path },
      { cause },
    );
  }
}
