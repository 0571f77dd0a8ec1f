import { existsSync, realpathSync } from 'node:fs';
import { dirname } from 'node:path';
import { RecordFile } from '#actors/pocket/signer/io/record-file.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { homeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import type { KeyInfo } from '#keys/keystore.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import type { ProcessIdentity } from '#runtime/io/files/process-identity.ts';
import { findRecordHolder, formatProcess, remoteHostName } from '../../process/lock.ts';
import { note } from '../../terminal/terminal.ts';

/** A home that uses a key as its validator key. */
export interface ValidatorHome {
  readonly home: string;
  /** The last height that the key signed, or null if it has signed nothing. */
  readonly height: bigint | null;
  /** The process that is signing with the key. */
  readonly usedBy: ProcessIdentity | null;
  /** The node's password file. Empty if the key is unencrypted or the password is prompted for. */
  readonly passwordFile: string;
}

/**
 * Returns null if the key is not the validator key of the home that contains it.
 * @throws CONFIG_*, SIGNER_RECORD_CORRUPT, SIGNER_RECORD_IO
 */
export async function findValidatorHome({ path, address }: KeyInfo): Promise<ValidatorHome | null> {
  const file = realpathSync(path);
  const layout = homeLayout(dirname(dirname(file)));
  if (!existsSync(layout.config)) return null;
  const { key_file, record_file, password_file, remote } = loadConfig(layout.home).signer;
  const record = RecordFile.inspect(record_file)?.stored;
  const hasSigned = record !== undefined && toHex(record.owner.address) === address;
  const isConfigured = remote === '' && existsSync(key_file) && realpathSync(key_file) === file;
  if (!hasSigned && !isConfigured) return null;
  return {
    home: layout.home,
    height: hasSigned ? record.state.height : null,
    usedBy: await findRecordHolder(record_file, layout),
    passwordFile: isConfigured ? password_file : '',
  };
}

/** Prints a note for a validator key. A damaged home must not block access to the key, so errors are only noted. */
export async function warnIfValidatorKey(key: KeyInfo, text: (validator: ValidatorHome) => string): Promise<void> {
  try {
    const validator = await findValidatorHome(key);
    if (validator !== null) note(text(validator));
  } catch (error) {
    note(`warning: cannot inspect the home of ${key.path}: ${toErrorRecord(error).message}`);
  }
}

/** @throws KEY_OF_VALIDATOR if a process is signing with the key */
export function checkUnused({ name }: KeyInfo, validator: ValidatorHome | null): void {
  const user = validator?.usedBy;
  if (!user) return;
  throw new CodedError(
    'KEY_OF_VALIDATOR',
    `${formatProcess(user.pid, remoteHostName(user))} signs with ${name} for ${validator.home}: stop it first`,
    { home: validator.home, pid: user.pid },
  );
}
