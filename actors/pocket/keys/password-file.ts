import { decodeText } from '../../../runtime/files/text.ts';

/**
 * The password in a file, for a new key: the first line, without spaces at its end, which editors and shells add.
 * @throws KEY_PASSWORD_UNREADABLE
 */
export function parseNewPassword(bytes: Uint8Array, name: string): string {
  return firstLine(decodeText(bytes, { name, code: 'KEY_PASSWORD_UNREADABLE' })).trimEnd();
}

/**
 * What the file may mean to an existing key, the likeliest first. Keys of 0.1.0 took the first line as it stood, with a byte
 * order mark and what was no UTF-8 as a part of the password; they still open with their file.
 */
export function parsePasswordCandidates(bytes: Uint8Array, name: string): string[] {
  const former = firstLine(new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes));
  return [...new Set([readable(bytes, name), former])];
}

/** What no Unicode is was written in the code page of Western Europe, most likely: a wrong guess opens nothing. */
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
