import { existsSync, mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { writeMark } from '#actors/pocket/signer/io/unused-key-mark.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import { createKey, type KeyInfo, loadKey, readKeyInfo, readPasswords } from '#keys/keystore.ts';
import { newPasswordFromFile } from '../../terminal/password.ts';
import { usageError } from '../../terminal/terminal.ts';

/** How the validator key is protected. The node reads the password file at each start. */
export type KeyProtection = { readonly passwordFile: string } | { readonly unencrypted: true };

/** @throws USAGE */
export function parseKeyProtection(flags: { passwordFile?: string; unencrypted: boolean }): KeyProtection {
  const { passwordFile, unencrypted } = flags;
  if (unencrypted === (passwordFile !== undefined)) {
    throw usageError(
      'choose how to store the validator key: either --password-file <file> (mode 0600, read at each start) or --unencrypted',
    );
  }
  return passwordFile === undefined ? { unencrypted: true } : { passwordFile: resolve(passwordFile) };
}

/**
 * Creates the validator key of a new home, or checks the one that is already there.
 * @throws KEY_FILE_*, KEY_PASSWORD_*
 */
export async function ensureValidatorKey(
  { home, keys, validatorKey: path, unusedKeyMark }: HomeLayout,
  protection: KeyProtection,
): Promise<KeyInfo> {
  const passwords = 'passwordFile' in protection ? await readPasswords(protection.passwordFile) : [];
  if (!existsSync(path)) {
    // Created before the key directory, whose mode 0700 it would get: the embedded database may run as another user.
    mkdirSync(home, { recursive: true });
    const kept = 'passwordFile' in protection ? { password: newPasswordFromFile(protection.passwordFile) } : protection;
    const key = await createKey(keys, { name: 'validator', ...kept });
    writeMark(unusedKeyMark, key.address);
    return key;
  }
  // Detect a wrong password now, not at the first start.
  await loadKey(path, ...passwords);
  return readKeyInfo(path);
}
