import { existsSync } from 'node:fs';
import { findHeldFounder, holdNewRecord, type SignerHome } from '#config/unrecorded-key.ts';
import { note } from '../../terminal/terminal.ts';
import { recordOwner } from './home.ts';

/** As `holdNewRecord`, for a home that signs locally, and tells the user. @throws SIGNER_RECORD_*, KEY_FILE_* */
export async function holdUnrecordedKey(home: SignerHome): Promise<void> {
  const { remote, key_file, record_file } = home.config.signer;
  if (remote !== '' || !existsSync(key_file) || !holdNewRecord(record_file, await recordOwner(home))) return;
  if (await warnOfHeldFounder(home)) return;
  note(
    'This home has no safety record. If its key is already a validator, it signs only after `signer import` or `signer accept`.',
  );
}

/** @returns whether there was a warning @throws KEY_FILE_* */
export async function warnOfHeldFounder(home: SignerHome): Promise<boolean> {
  const warning = await findHeldFounder(home);
  if (warning !== null) note(`warning: ${warning}`);
  return warning !== null;
}
