import { closeSync, constants, fdatasyncSync, fstatSync, ftruncateSync, openSync, readSync, writeSync } from 'node:fs';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';

/**
 * Runs a database operation and maps system errors to coded ones.
 * @throws CodedError BYRON_DATABASE_FULL, BYRON_DATABASE_IO, or the operation's own
 */
export function withDiskErrors<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw diskError(path, error);
  }
}

export function diskError(path: string, error: unknown): unknown {
  if (error instanceof CodedError) return error;
  const { code, message } = toErrorRecord(error);
  if (hasCode(error, 'ENOSPC') || hasCode(error, 'EDQUOT'))
    return new CodedError(
      'BYRON_DATABASE_FULL',
      `Cannot write ${path}: the disk is full. No data is lost; the node continues once you free some space.`,
      { path },
      { cause: error },
    );
  return new CodedError(
    'BYRON_DATABASE_IO',
    `Cannot use ${path} (${message}). Check its owner, the disk and the mount.`,
    { path, reason: code },
    { cause: error },
  );
}

/** An append-only file. Writes survive a process crash, and after `sync` also a power failure. */
export class AppendOnlyFile {
  readonly path: string;
  readonly #fd: number;
  #length: number;

  private constructor(path: string, fd: number) {
    this.path = path;
    this.#fd = fd;
    this.#length = fstatSync(fd).size;
  }

  /** Opens or creates the file. @throws CodedError BYRON_DATABASE_… */
  static open(path: string): AppendOnlyFile {
    return withDiskErrors(
      path,
      () => new AppendOnlyFile(path, openSync(path, constants.O_RDWR | constants.O_CREAT, 0o644)),
    );
  }

  get length(): number {
    return this.#length;
  }

  /** Appends bytes. After an error the logical size is unchanged. @throws CodedError BYRON_DATABASE_… */
  append(bytes: Uint8Array): void {
    try {
      let done = 0;
      while (done < bytes.length) done += writeSync(this.#fd, bytes, done, bytes.length - done, this.#length + done);
    } catch (error) {
      // A partial write is overwritten by the next append, or truncated at the next start.
      throw diskError(this.path, error);
    }
    this.#length += bytes.length;
  }

  /** @throws CodedError BYRON_DATABASE_IO if the file is too short */
  read(offset: number, size: number): Uint8Array {
    return withDiskErrors(this.path, () => {
      const bytes = new Uint8Array(size);
      let done = 0;
      while (done < size) {
        const read = readSync(this.#fd, bytes, done, size - done, offset + done);
        if (read === 0) throw new Error(`unexpected end of file at byte ${offset + done}`);
        done += read;
      }
      return bytes;
    });
  }

  /** Truncates the file to `length` bytes. */
  cut(length: number): void {
    withDiskErrors(this.path, () => ftruncateSync(this.#fd, length));
    this.#length = length;
  }

  /** Replaces the file's content. */
  replace(bytes: Uint8Array): void {
    this.cut(0);
    this.append(bytes);
  }

  sync(): void {
    withDiskErrors(this.path, () => fdatasyncSync(this.#fd));
  }

  close(): void {
    closeSync(this.#fd);
  }
}
