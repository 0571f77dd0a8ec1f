import { decodeText } from '#runtime/formats/text.ts';
import { attempt } from '#runtime/util/attempt.ts';

/** Up to version 1.0.0, a key could be created from a password file in any of these, without a byte order mark. */
const FORMER_ENCODINGS = ['windows-1252', 'utf-16le', 'utf-16be', 'utf-8'];

/**
 * Reads the password for a new key: the first line, without the trailing white space that editors and shells add.
 * @throws KEY_PASSWORD_UNREADABLE
 */
export function parseNewPassword(bytes: Uint8Array, name: string): string {
  return firstLine(decodeText(bytes, { name, code: 'KEY_PASSWORD_UNREADABLE' })).trimEnd();
}

/**
 * Returns the passwords with which any release may have created a key from this file, most likely first. A wrong one
 * only fails to decrypt. Version 0.1.0 used the first line verbatim, including a byte order mark and invalid UTF-8.
 */
export function parsePasswordCandidates(bytes: Uint8Array, name: string): string[] {
  const password = attempt(() => parseNewPassword(bytes, name));
  const readings = password === undefined ? formerReadings(bytes) : [password];
  return [...new Set([...readings, firstLine(Buffer.from(bytes).toString())])];
}

function formerReadings(bytes: Uint8Array): string[] {
  const texts = FORMER_ENCODINGS.map((encoding) => new TextDecoder(encoding).decode(bytes));
  // Stored keys: Node.js 20.19 read windows-1252 as Latin-1, so a key that was created on it may have this password.
  return [...texts, Buffer.from(bytes).toString('latin1')].map((text) => firstLine(text).trimEnd());
}

function firstLine(text: string): string {
  return text.split(/\r?\n/, 1)[0]!;
}
