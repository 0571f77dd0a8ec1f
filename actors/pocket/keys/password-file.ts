import { decodeText } from '../../../runtime/formats/text.ts';

/**
 * Reads the password for a new key: the first line, without the trailing white space that editors and shells add.
 * @throws KEY_PASSWORD_UNREADABLE
 */
export function parseNewPassword(bytes: Uint8Array, name: string): string {
  return firstLine(decodeText(bytes, { name, code: 'KEY_PASSWORD_UNREADABLE' })).trimEnd();
}

/**
 * Returns the passwords that the file may hold for an existing key, most likely first. Version 0.1.0 used the first
 * line verbatim, including a byte order mark and invalid UTF-8. Its keys must still open with the same file.
 */
export function parsePasswordCandidates(bytes: Uint8Array, name: string): string[] {
  const former = firstLine(new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes));
  return [...new Set([readable(bytes, name), former])];
}

/** Text that is not Unicode is assumed to use the Western European code page. A wrong guess only fails to decrypt. */
function readable(bytes: Uint8Array, name: string): string {
  try {
    return parseNewPassword(bytes, name);
  } catch {
    return firstLine(new TextDecoder('windows-1252').decode(bytes)).trimEnd();
  }
}

function firstLine(text: string): string {
  return text.split(/\r?\n/, 1)[0]!;
}
