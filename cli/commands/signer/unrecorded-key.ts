import { existsSync } from 'node:fs';
import { RecordFile } from '../../../actors/pocket/signer/io/record-file.ts';
import { systemClock } from '../../../runtime/clock.ts';
import { note } from '../../terminal/terminal.ts';
import { recordOwner, type SignerHome } from './home.ts';
import { recordStatus } from './status.ts';

/**
 * Stops a home from signing with a key that may have a past which its record does not show. A new record takes the
 * first block that it sees for the end of the chain, and would sign again above it.
 * @throws SIGNER_RECORD_*, KEY_FILE_*
 */
export async function holdUnrecordedKey(home: SignerHome): Promise<void> {
  const { remote, key_file, record_file } = home.config.signer;
  if (remote !== '' || !existsSync(key_file)) return;
  const owner = await recordOwner(home);
  if ((recordStatus(record_file, owner)?.verdict ?? 'new') !== 'new') return;
  const { file } = RecordFile.open(record_file, owner);
  try {
    file.hold({ reason: 'unrecorded', sinceMs: BigInt(Math.floor(systemClock.now())) });
  } finally {
    file.close();
  }
  note(
    'This home has no safety record. If its key is already a validator, it signs only after `signer import` or `signer accept`.',
  );
}
