import type { Protection } from '#keys/key-format.ts';
import { parseNewPassword, parsePasswordCandidates } from '#keys/password-file.ts';
import { readSecretBytes } from '#keys/secret-file.ts';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';
import { usageError } from './terminal.ts';

const ENTER = new Set(['\r', '\n']);
const BACKSPACE = new Set(['\b', '\x7f']);
const CTRL_C = '\x03';
const CTRL_D = '\x04';
/** Longer than any typed password. It limits input from a program. */
const MAX_CHARACTERS = 1_024;
/** A password file may have notes after its first line. */
const MAX_FILE_BYTES = 16 * 1024;

/** The password options of a command. */
export interface PasswordFlags {
  /** Decrypts the input, and also encrypts the output unless another option overrides it. */
  passwordFile?: string;
  newPasswordFile?: string;
  unencrypted?: boolean;
}

/** The decrypted value, and the password if the user typed one. */
export interface Unlocked<T> {
  readonly value: T;
  readonly typed?: string;
}

/** Decrypts a value with the password file, or prompts for a password if one is needed. */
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

/**
 * Chooses how to protect a file: as the options say, or else like its source. Prompts if neither applies.
 * @throws USAGE
 */
export async function chooseProtection(flags: PasswordFlags, typed?: string): Promise<Protection> {
  const { passwordFile, newPasswordFile, unencrypted } = flags;
  if (unencrypted && newPasswordFile !== undefined) {
    throw usageError('--unencrypted and --new-password-file cannot be used together');
  }
  if (unencrypted) return { unencrypted };
  const file = newPasswordFile ?? passwordFile;
  return { password: file === undefined ? (typed ?? (await promptNewPassword())) : newPasswordFromFile(file) };
}

/** For commands that read no existing key, where --password-file can only be meant for the new one. @throws USAGE */
export function checkNewKeyFlags({ unencrypted, passwordFile }: PasswordFlags): void {
  if (unencrypted && passwordFile !== undefined) {
    throw usageError('--unencrypted and --password-file cannot be used together');
  }
}

/** The password for a new key. @throws USAGE, KEY_FILE_PERMISSIONS, KEY_PASSWORD_UNREADABLE */
export function newPasswordFromFile(path: string): string {
  return parseNewPassword(passwordFile(path), path);
}

/** Reads the candidate passwords for an existing key. @throws USAGE, KEY_FILE_PERMISSIONS */
export function passwordsFromFile(path: string): string[] {
  return parsePasswordCandidates(passwordFile(path), path);
}

function passwordFile(name: string): Uint8Array {
  try {
    return readSecretBytes({ name, code: 'KEY_PASSWORD_UNREADABLE', maxBytes: MAX_FILE_BYTES });
  } catch (error) {
    if (hasCode(error, 'KEY_FILE_PERMISSIONS')) throw error;
    throw usageError(`the password file cannot be read: ${toErrorRecord(error).message}`);
  }
}

/** Prompts on the terminal, without echo. @throws USAGE if there is no terminal, INTERRUPTED */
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

/** Prompts for a new password twice. @throws USAGE */
async function promptNewPassword(): Promise<string> {
  const password = await promptPassword('new password: ');
  if ((await promptPassword('again: ')) !== password) throw usageError('the passwords do not match');
  return password;
}
