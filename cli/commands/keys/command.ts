import { writeMark } from '#actors/pocket/signer/io/unused-key-mark.ts';
import { unusedKeyMarkIn } from '#config/home-layout.ts';
import { createKey } from '#keys/keystore.ts';
import { findKey, keysDirectory, listSelectedKeys, withKeys } from '../../client/find-key.ts';
import type { CommonFlags } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { checkNewKeyFlags, chooseProtection } from '../../terminal/password.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';
import { deleteCommand, passwdCommand, renameCommand } from './change-commands.ts';
import { checkMnemonicFlags, createKeyWithMnemonic, type MnemonicFlags, recoverCommand } from './mnemonic-commands.ts';
import { inOwnDirectory } from './own-directory.ts';
import { keyToJson, type ShowFlags, showKey, shownPrefix } from './show.ts';
import { deriveCommand, exportCommand, importCommand } from './transfer-commands.ts';

interface CreateFlags extends CommonFlags, MnemonicFlags {
  name?: string;
  unencrypted: boolean;
}

export function keysCommand(): Command {
  return new Command('keys')
    .description('Create and manage keys')
    .examples(
      'potoroo keys create --name alice',
      'potoroo keys import ./keyfile.json --name bob      from an earlier Pocket client',
    )
    .insteadOf('add', 'Run `potoroo keys create --name NAME`, or `potoroo keys recover --name NAME` for a mnemonic')
    .addCommand(createCommand())
    .addCommand(recoverCommand())
    .addCommand(importCommand())
    .addCommand(exportCommand())
    .addCommand(deriveCommand())
    .addCommand(listCommand())
    .addCommand(showCommand())
    .addCommand(passwdCommand())
    .addCommand(renameCommand())
    .addCommand(deleteCommand());
}

function createCommand(): Command {
  return withKeys(new Command('create'))
    .description('Create a key. Prompts for a password to encrypt it')
    .option('--name <name>', 'name of the key file (default: its address)')
    .option('--password-file <file>', 'file with the password on its first line')
    .option('--unencrypted', 'store the key unencrypted (for test networks)', false)
    .option('--mnemonic', 'derive the key from a new BIP-39 mnemonic, and show its 24 words on the terminal')
    .option('--mnemonic-out <file>', 'like --mnemonic, but write the words to this new file (mode 0600)')
    .jsonOption()
    .examples('potoroo keys create --name alice --password-file ./secret', 'potoroo keys create --name bob --mnemonic')
    .action(async (flags: CreateFlags) => {
      checkNewKeyFlags(flags);
      checkMnemonicFlags(flags);
      const protection = await chooseProtection(flags);
      const create = flags.mnemonic || flags.mnemonicOut !== undefined ? createKeyWithMnemonic : createKey;
      const directory = keysDirectory(flags);
      const key = await create(directory, { ...protection, name: flags.name }, flags.mnemonicOut);
      // `init` takes the key of this name for the home's own.
      if (key.name === 'validator') writeMark(unusedKeyMarkIn(directory), key.address);
      await showKey(key, flags);
    });
}

function listCommand(): Command {
  return withKeys(new Command('list'))
    .description('List the keys in the key directory')
    .option('--bech32', 'show the addresses only in Bech32, and add that form to the JSON', false)
    .option('--dir <directory>', 'use the account keys of this local network')
    .jsonOption()
    .examples('potoroo keys list --dir ./localnet')
    .action(async (flags: ShowFlags) => {
      const { keys, broken } = await listSelectedKeys(flags);
      for (const { path, error } of broken) note(`warning ${error.code}: ${path}: ${error.message}`);
      const prefix = await shownPrefix(flags);
      const shown = keys.map((key) => keyToJson(key, prefix));
      if (flags.json) return printJson(shown);
      const rows = shown.map(({ address, bech32 = '', encrypted, name, alias = name }) => {
        const protection = encrypted ? 'encrypted' : 'clear    ';
        if (flags.bech32) return [bech32, protection, alias];
        // Scripts take the last word for the name.
        return [address, protection, alias, process.stdout.isTTY ? bech32 : ''];
      });
      print(formatColumns(rows));
    });
}

function showCommand(): Command {
  return withKeys(new Command('show'))
    .description('Show the address and public key of a key')
    .argument('<key>', 'address or name')
    .option('--bech32', 'add the address in Bech32 to the JSON', false)
    .option('--dir <directory>', 'use the account keys of this local network')
    .jsonOption()
    .examples('potoroo keys show alice')
    .action(async (wanted: string, flags: ShowFlags) => showKey(await findKey(wanted, inOwnDirectory(flags)), flags));
}
