import { closeSync, openSync } from 'node:fs';
import type { Protection } from '../../actors/pocket/keys/key-format.ts';
import { parseNewPassword, parsePasswordCandidates } from '../../actors/pocket/keys/password-file.ts';
import { CodedError, hasCode, toErrorRecord } from '../../runtime/errors.ts';
import { readBytes } from '../../runtime/files/file.ts';
import { usageError } from './terminal.ts';

const ENTER = new Set(['\r', '\n']);
const BACKSPACE = new Set(['\b', '\x7f']);
const CTRL_C = '\x03';
const CTRL_D = '\x04';
/** Longer than any password that a person types; ends what a program pours in. */
const MAX_CHARACTERS = 1_024;
/** A password file may have notes after its first line. */
const MAX_FILE_BYTES = 16 * 1024;

/** What a command may be told of passwords. */
export interface PasswordFlags {
  /** Opens what is read, and protects what is written unless something else is said. */
  passwordFile?: string;
  newPasswordFile?: string;
  unencrypted?: boolean;
}

/** What was opened, and the password that a person typed for it. */
export interface Unlocked<T> {
  readonly value: T;
  readonly typed?: string;
}

/** Opens something with the password of the file that was named, or with one that it asks for if there has to be one. */
export async function unlockWithPassword<T>(
  { passwordFile }: PasswordFlags,
  path: string,
  open: (...passwords: string[]) => Promise<T>,
): Promise<Unlocked<T>> {
  if (passwordFile !== undefined) return { value: await open(...passwordsFromFile(passwordFile)) };
  try {
    return { value: await open() };
  } catch (error) {
    if (!process.stdin.isTTY || !hasCode(error, 'KEY_PASSWORD_MISSING')) throw error;
  }
  const typed = await promptPassword(`password for ${path}: `);
  return { value: await open(typed), typed };
}

/** How a file is to be protected: as was said, or like what it comes from; asks where there is nothing to go by. @throws USAGE */
export async function chooseProtection(flags: PasswordFlags, typed?: string): Promise<Protection> {
  const { passwordFile, newPasswordFile, unencrypted } = flags;
  if (unencrypted && newPasswordFile !== undefined) {
    throw usageError('--unencrypted and --new-password-file cannot be used together');
  }
  if (unencrypted) return { unencrypted };
  const file = newPasswordFile ?? passwordFile;
  return { password: file === undefined ? (typed ?? (await promptNewPassword())) : newPasswordFromFile(file) };
}

/** The password for a new key. @throws USAGE, KEY_PASSWORD_UNREADABLE */
function newPasswordFromFile(path: string): string {
  return parseNewPassword(passwordFile(path), path);
}

/** What may open a key. @throws USAGE */
export function passwordsFromFile(path: string): string[] {
  return parsePasswordCandidates(passwordFile(path), path);
}

function passwordFile(name: string): Uint8Array {
  try {
    const fd = openSync(name, 'r');
    try {
      return readBytes(fd, { name, code: 'KEY_PASSWORD_UNREADABLE', maxBytes: MAX_FILE_BYTES });
    } finally {
      closeSync(fd);
    }
  } catch (error) {
    throw usageError(`the password file cannot be read: ${toErrorRecord(error).message}`);
  }
}

/** Asks on the terminal, without echo. @throws USAGE where there is no terminal, INTERRUPTED */
export function promptPassword(question: string): Promise<string> {
  const { stdin, stderr } = process;
  if (!stdin.isTTY)
    throw usageError('there is no terminal to prompt for a password. Pass a password file instead (see --help).');
  stderr.write(question);
  stdin.setRawMode(true);
  stdin.setEncoding('utf8');
  stdin.resume();
  return new Promise<string>((resolve, reject) => {
    let text = '';
    const end = (settle: () => void): void => {
      stdin.off('data', onData);
      stdin.setRawMode(false);
      stdin.pause();
      stderr.write('\n');
      settle();
    };
    const onData = (chunk: string): void => {
      for (const character of chunk) {
        if (ENTER.has(character) || character === CTRL_D || character === CTRL_C) {
          const given = character !== CTRL_C;
          end(() => (given ? resolve(text) : reject(new CodedError('INTERRUPTED', 'no password was given'))));
          return;
        }
        if (BACKSPACE.has(character)) text = text.slice(0, -1);
        else if (text.length < MAX_CHARACTERS) text += character;
      }
    };
    stdin.on('data', onData);
  });
}

/** A new password, typed twice. @throws USAGE */
async function promptNewPassword(): Promise<string> {
  const password = await promptPassword('new password: ');
  if ((await promptPassword('again: ')) !== password) throw usageError('the passwords do not match');
  return password;
}
