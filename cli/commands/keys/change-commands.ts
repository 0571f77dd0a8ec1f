import { deleteKey, protectKey, renameKey } from '#keys/keystore.ts';
import { CodedError } from '#runtime/errors.ts';
import { findKey, unlockKey, withKeys } from '../../client/find-key.ts';
import type { CommonFlags } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { chooseProtection, type PasswordFlags } from '../../terminal/password.ts';
import { confirm, print, printJson, usageError } from '../../terminal/terminal.ts';
import { inOwnDirectory } from './own-directory.ts';
import { showKey } from './show.ts';
import { checkUnused, findValidatorHome, warnIfValidatorKey } from './validator-home.ts';

type Flags = CommonFlags & PasswordFlags;
interface DeleteFlags extends Flags {
  yes: boolean;
  validator: boolean;
}

export function passwdCommand(): Command {
  return withKeys(new Command('passwd'))
    .description('Change the password of a key')
    .argument('<key>', 'key name, address, or path of a key file')
    .option('--password-file <file>', 'file with the current password on its first line (default: prompt)')
    .option('--new-password-file <file>', 'file with the new password on its first line (default: prompt)')
    .option('--unencrypted', 'store the key unencrypted (for test networks)', false)
    .jsonOption()
    .notes(`Backups and other copies of the key file keep their old password.
A validator key gets a new password only while no node or \`potoroo signer serve\` uses it.`)
    .examples(
      'potoroo keys passwd alice',
      'potoroo keys passwd alice --password-file ./secret --new-password-file ./new-secret',
    )
    .action(async (wanted: string, flags: Flags) => {
      const { value: key } = await unlockKey(wanted, inOwnDirectory(flags));
      // A running signer would fail only at its next restart, when nobody is watching.
      if (!flags.unencrypted) checkUnused(key, await findValidatorHome(key));
      // Drop the password file, or the current password would be reused as the new one.
      const { passwordFile: _, ...given } = flags;
      await showKey(await protectKey(key, await chooseProtection(given)), flags);
      await warnIfValidatorKey(key, ({ home, passwordFile }) => {
        const where = passwordFile === '' ? 'a file that signer.password_file names' : passwordFile;
        return `This is the validator key of ${home}. Before you start the node, write the new password to ${where}.`;
      });
    });
}

export function renameCommand(): Command {
  return withKeys(new Command('rename'))
    .description('Rename a key')
    .argument('<key>', 'key name or address')
    .argument('<name>', 'new name')
    .jsonOption()
    .examples('potoroo keys rename alice treasury')
    .action(async (wanted: string, name: string, flags: Flags) => {
      const key = await findKey(wanted, inOwnDirectory(flags));
      const validator = await findValidatorHome(key);
      if (validator !== null) {
        const message = `${validator.home} signs with ${key.path}, and would not find it under another name. Rename a copy instead`;
        throw new CodedError('KEY_OF_VALIDATOR', message, { home: validator.home });
      }
      await showKey(await renameKey(key, name), flags);
    });
}

export function deleteCommand(): Command {
  return withKeys(new Command('delete'))
    .description('Delete a key. Its funds are lost unless you have a backup')
    .argument('<key>', 'key name or address')
    .option('--yes', 'skip the confirmation', false)
    .option('--validator', 'allow deleting the validator key of a home', false)
    .jsonOption()
    .notes(`
A validator key is deleted only with --validator, and never while a node or \`potoroo signer serve\` uses it.
`)
    .examples('potoroo keys delete alice', 'potoroo keys delete validator --keys-dir ./old-home/keys --validator --yes')
    .action(async (wanted: string, flags: DeleteFlags) => {
      const key = await findKey(wanted, inOwnDirectory(flags));
      const validator = await findValidatorHome(key);
      checkUnused(key, validator);
      if (validator !== null && !flags.validator) {
        const signed = validator.height === null ? '' : `, and has signed up to height ${validator.height}`;
        throw new CodedError(
          'KEY_OF_VALIDATOR',
          `${key.name} is the key that ${validator.home} signs with${signed}. Without it the validator cannot sign, and only a separate output key can recover the stake. If you have a backup or the validator is retired, pass --validator`,
          { home: validator.home },
        );
      }
      const question = `Delete ${key.path}, the key of ${key.address}? Its funds are lost unless you have a backup.`;
      if (!flags.yes && !(await confirm(question))) throw usageError('nothing was deleted');
      await deleteKey(key);
      if (flags.json) printJson({ name: key.name, address: key.address, deleted: true });
      else print(`${key.name} (${key.address}) deleted`);
    });
}
