import { closeSync, openSync } from 'node:fs';
import { CodedError } from '#runtime/errors.ts';
import { decodeText } from '#runtime/formats/text.ts';
import { readBytes, type UserFile } from '#runtime/io/files/file.ts';
import { protectSecret } from '#runtime/io/files/secret-access.ts';

/**
 * Reads a file with a key, a password or another secret. It is opened only once, so it cannot be swapped between the
 * permission check and the read.
 * @throws KEY_FILE_PERMISSIONS, and the file's error code. System errors about the path pass through.
 */
export function readSecretBytes(file: UserFile): Uint8Array {
  const path = file.name;
  const fd = openSync(path, 'r');
  try {
    const exposed = protectSecret(fd, path);
    if (exposed !== null) throw new CodedError('KEY_FILE_PERMISSIONS', exposed.message, { path, mode: exposed.mode });
    return readBytes(fd, file);
  } finally {
    closeSync(fd);
  }
}

/** As `readSecretBytes`, for text. */
export function readSecretText(file: UserFile): string {
  return decodeText(readSecretBytes(file), file);
}
