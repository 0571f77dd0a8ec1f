import { closeSync, openSync, readSync } from 'node:fs';
import { CodedError } from '../errors.ts';
import { decodeText, type Source } from './text.ts';

const CHUNK_BYTES = 65_536;

/** A file that people write or move, and the most that it may have. */
export interface UserFile extends Source {
  readonly maxBytes: number;
}

/** The text of such a file. @throws CodedError with the code of the file; what the system says of a path passes */
export function readText(file: UserFile): string {
  const fd = openSync(file.name, 'r');
  try {
    return decodeText(readBytes(fd, file), file);
  } finally {
    closeSync(fd);
  }
}

/** What `parse` makes of the text of such a file: what it throws with the code of the file names that. */
export function readParsed<T>(file: UserFile, parse: (text: string) => T): T {
  const text = readText(file);
  try {
    return parse(text);
  } catch (error) {
    if (!(error instanceof CodedError) || error.code !== file.code) throw error;
    const { code, message, data } = error;
    throw new CodedError(code, `${file.name}: ${message}`, { ...data, file: file.name }, { cause: error });
  }
}

/** All that an open file has. Pipes do not tell their size: it is counted. @throws CodedError with the code of the file */
export function readBytes(fd: number, { name, code, maxBytes }: UserFile): Buffer {
  const chunks: Buffer[] = [];
  for (let size = 0; ; ) {
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
    const read = readSync(fd, chunk);
    if (read === 0) return Buffer.concat(chunks);
    size += read;
    if (size > maxBytes)
      throw new CodedError(code, `${name} has more than ${maxBytes} bytes: check that it is the right file`, {
        file: name,
      });
    chunks.push(chunk.subarray(0, read));
  }
}
