import { CodedError } from '#runtime/errors.ts';
import { decodeText } from '#runtime/formats/text.ts';
import { readBytes, type UserFile } from '#runtime/io/files/file.ts';
import { openForReading } from '#runtime/io/files/open-for-reading.ts';
import { protectSecret } from '#runtime/io/files/secret-access.ts';

/**
 * Reads a file with a key, a password or another secret. It is opened only once, so it cannot be swapped between the
 * permission check and the read.
 * @throws KEY_FILE_PERMISSIONS, and the file's error code. System errors about the path pass through.
 */
export function readSecretBytes(file: UserFile): Uint8Array {
  const path = file.name;
  using opened = openForReading(path);
  const exposed = protectSecret(opened.fd, path);
  if (exposed !== null) throw new CodedError('KEY_FILE_PERMISSIONS', exposed.message, { path, mode: exposed.mode });
  return readBytes(opened.fd, file);
}

/** As `readSecretBytes`, for text. */
export function readSecretText(file: UserFile): string {
  return decodeText(readSecretBytes(file), file);
}
