import { existsSync } from 'node:fs';
import type { RecordOwner } from '#actors/pocket/signer/core/record.ts';
import { RecordFile } from '#actors/pocket/signer/io/record-file.ts';
import { systemClock } from '#runtime/clock.ts';
import { note } from '../../terminal/terminal.ts';
import { recordOwner, type SignerHome } from './home.ts';
import { recordStatus } from './status.ts';

/**
 * Stops a home from signing with a key that may have a past which its record does not show. A new record takes the
 * first block that it sees for the end of the chain, and would sign again above it.
 * @returns false if the record has a history of its own, and is left as it is
 * @throws SIGNER_RECORD_*
 */
export function holdNewRecord(path: string, owner: RecordOwner): boolean {
  if ((recordStatus(path, owner)?.verdict ?? 'new') !== 'new') return false;
  const { file } = RecordFile.open(path, owner);
  try {
    file.hold({ reason: 'unrecorded', sinceMs: BigInt(Math.floor(systemClock.now())) });
    return true;
  } finally {
    file.close();
  }
}

/** As `holdNewRecord`, for a home that signs locally, and tells the user. @throws SIGNER_RECORD_*, KEY_FILE_* */
export async function holdUnrecordedKey(home: SignerHome): Promise<void> {
  const { remote, key_file, record_file } = home.config.signer;
  if (remote !== '' || !existsSync(key_file) || !holdNewRecord(record_file, await recordOwner(home))) return;
  note(
    'This home has no safety record. If its key is already a validator, it signs only after `signer import` or `signer accept`.',
  );
}
