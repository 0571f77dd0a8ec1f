import { fstatSync, readSync } from 'node:fs';
import { CodedError } from '../../errors.ts';
import { checkNesting, decodeText, type Source } from '../../formats/text.ts';
import { openForReading } from './open-for-reading.ts';

const CHUNK_BYTES = 65_536;

/** A file that users edit or copy, and its size limit. */
export interface UserFile extends Source {
  readonly maxBytes: number;
}

/** Reads the file as text. @throws CodedError with the file's error code. System errors about the path pass through. */
export function readText(file: UserFile): string {
  using opened = openForReading(file.name);
  return decodeText(readBytes(opened.fd, file), file);
}

/** Reads a JSON file and applies `parse`. Errors that have the file's error code are extended with the file name. */
export function readParsed<T>(file: UserFile, parse: (text: string) => T): T {
  const text = readText(file);
  checkNesting(text, file);
  try {
    return parse(text);
  } catch (error) {
    if (!(error instanceof CodedError) || error.code !== file.code) throw error;
    const { code, message, data } = error;
    throw new CodedError(code, `${file.name}: ${message}`, { ...data, file: file.name }, { cause: error });
  }
}

/**
 * Reads an open file to its end. Bytes are counted while reading, because pipes report no size. A regular file takes one
 * buffer, because the allocator would keep the pages of many small ones.
 * @throws CodedError with the file's error code
 */
export function readBytes(fd: number, { name, code, maxBytes }: UserFile): Buffer {
  const chunks: Buffer[] = [];
  const expectedBytes = Math.min(fstatSync(fd).size, maxBytes);
  for (let size = 0; ;) {
    const chunk = Buffer.allocUnsafe(size < expectedBytes ? expectedBytes - size : CHUNK_BYTES);
    const read = readSync(fd, chunk);
    if (read === 0) return chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks);
    size += read;
    if (size > maxBytes)
      throw new CodedError(code, `${name} has more than ${maxBytes} bytes: check that it is the right file`, {
        file: name,
      });
    chunks.push(chunk.subarray(0, read));
  }
}
