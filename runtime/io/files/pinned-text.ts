import { createHash } from 'node:crypto';
import { CodedError, toErrorRecord } from '../../errors.ts';
import { readText, type UserFile } from './file.ts';

/** A text up to this length is kept in memory, so it does not depend on its file. */
const KEPT_CHARACTERS = 256 * 1024;

/** Refers to the text that a file had when it was first read. It is small enough to give to any thread. */
export interface PinnedText {
  readonly file: UserFile;
  /** Of the text in UTF-8, in hex. */
  readonly sha256: string;
  /** Null if the text is too long to keep. */
  readonly text: string | null;
}

export function pinText(file: UserFile, text: string): PinnedText {
  return { file, sha256: sha256Hex(text), text: text.length <= KEPT_CHARACTERS ? text : null };
}

/** @throws CodedError with the file's error code if the text was not kept and the file no longer has it */
export function readPinnedText({ file, sha256, text }: PinnedText): string {
  if (text !== null) return text;
  try {
    const read = readText(file);
    if (sha256Hex(read) === sha256) return read;
    throw new Error('its content is different');
  } catch (cause) {
    const reason = toErrorRecord(cause).message;
    const message = `${file.name} has changed since the node started (${reason}): restore the file, or restart the node`;
    throw new CodedError(file.code, message, { file: file.name }, { cause });
  }
}

function sha256Hex(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
