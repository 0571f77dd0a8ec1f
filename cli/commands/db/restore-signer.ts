import { existsSync } from 'node:fs';
import type { BackupHeader } from '#actors/pocket/persistence/io/backup/backup.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { SignerHome } from '#config/unrecorded-key.ts';
import { CodedError } from '#runtime/errors.ts';
import { programName, shellPath } from '../../terminal/terminal.ts';
import { recordOwner } from '../signer/home.ts';
import { recordStatus } from '../signer/status.ts';

/**
 * A signer without a record takes the last stored block for the end of the chain. After a restore, it would sign again
 * at the heights between the backup and the loss.
 * @returns what the operator should know, if anything
 * @throws RESTORE_SIGNER_UNSAFE
 */
export async function checkSigner(home: SignerHome, backup: BackupHeader): Promise<string | null> {
  const { remote, key_file, record_file } = home.config.signer;
  if (remote !== '' || !existsSync(key_file)) return null;
  const owner = await recordOwner(home);
  const status = recordStatus(record_file, owner);
  const height = BigInt(backup.height);
  const accept = `\`${programName()} signer accept --home ${shellPath(home.layout.home)} --sole-signer --height HEIGHT\``;
  if (status?.verdict === 'ready' && (status.height > 0n || status.floor >= height)) {
    const last = status.height > status.floor ? status.height : status.floor;
    if (last <= height + 1n) return null;
    return `The validator signs again when the node has synced to height ${last}. A peer must have the blocks after ${height}.`;
  }
  const address = toHex(owner.address);
  // Such a key cannot sign yet, or `holdUnrecordedKey` will stop it.
  if (status?.verdict === 'exported' || !backup.validators.includes(address)) return null;
  throw new CodedError(
    'RESTORE_SIGNER_UNSAFE',
    `Key ${address} is a validator, and may have signed after height ${height} of the backup. This home has no safety record that ` +
      `shows how far. Import the record of the old home with \`${programName()} signer import\`. If it is lost, make sure that the old ` +
      `node can never run again, and run ${accept} with the network's current height. Then restore again.`,
    { address, height },
  );
}
