import { randomBytes } from 'node:crypto';
import { InvalidArgumentError } from 'commander';
import { cosmosAddress } from '#actors/pocket/ibc-relayer/core/cosmos/address.ts';
import { cosmosKeyOfMnemonic, DEFAULT_HD_PATH, parseHdPath } from '#actors/pocket/ibc-relayer/core/cosmos/mnemonic.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { encodeKeyFile } from '#keys/key-format.ts';
import { type LoadedKey, loadKey, readKeyInfo, writeSecretFile } from '#keys/keystore.ts';
import { addressPrefixOption, localAddressPrefix } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { checkNewKeyFlags, chooseProtection, type PasswordFlags, unlockWithPassword } from '../../terminal/password.ts';
import { print, printJson, usageError } from '../../terminal/terminal.ts';
import { readMnemonic } from '../keys/mnemonic-commands.ts';
import { parsePrefix } from './options.ts';

interface Flags extends PasswordFlags {
  prefix: string;
  addressPrefix?: string;
  json: boolean;
}

export function keyCommand(): Command {
  return new Command('key')
    .description("Create the relayer's key for a Cosmos chain, and show its address")
    .examples('potoroo ibc key create hub.json --password-file ./secret')
    .addCommand(createCommand())
    .addCommand(showCommand());
}

function withKeyOptions(command: Command): Command {
  return command
    .option('--prefix <prefix>', 'Bech32 prefix of the address to show', parsePrefix, 'cosmos')
    .addOption(addressPrefixOption())
    .option('--password-file <file>', 'file with the key password on its first line')
    .jsonOption();
}

function createCommand(): Command {
  return withKeyOptions(new Command('create'))
    .description('Create a key file. Prompts for a password to encrypt it')
    .argument('<file>', 'key file to write')
    .option('--mnemonic-file <file>', "import an account of a Cosmos wallet's mnemonic")
    .option('--hd-path <path>', `derivation path of that account (default: ${DEFAULT_HD_PATH})`, parsePath)
    .option('--unencrypted', 'store the key unencrypted (for test networks)', false)
    .examples(
      'potoroo ibc key create hub.json --password-file ./secret',
      'potoroo ibc key create hub.json --mnemonic-file ./words.txt --password-file ./secret',
      `potoroo ibc key create hub.json --mnemonic-file ./words.txt --hd-path "m/44'/118'/0'/0/1" --password-file ./secret`,
    )
    .action(async (path: string, flags: Flags & { mnemonicFile?: string; hdPath?: string }) => {
      if (flags.hdPath !== undefined && flags.mnemonicFile === undefined)
        throw usageError('--hd-path needs --mnemonic-file');
      checkNewKeyFlags(flags);
      const seed =
        flags.mnemonicFile === undefined
          ? Uint8Array.from(randomBytes(32))
          : cosmosKeyOfMnemonic(await readMnemonic(flags.mnemonicFile), flags.hdPath);
      await writeSecretFile(path, await encodeKeyFile(seed, await chooseProtection(flags)));
      await show({ ...(await readKeyInfo(path)), seed }, flags);
    });
}

function parsePath(text: string): string {
  const path = parseHdPath(text);
  if (path === null) throw new InvalidArgumentError(`Expected a path such as "${DEFAULT_HD_PATH}", in double quotes.`);
  return path;
}

function showCommand(): Command {
  return withKeyOptions(new Command('show'))
    .description("Show a key's address on Potoroo and on a Cosmos chain")
    .argument('<file>', 'key file')
    .examples('potoroo ibc key show hub.json --prefix osmo --password-file ./secret')
    .action(async (path: string, flags: Flags) => {
      await show((await unlockWithPassword(flags, path, (...passwords) => loadKey(path, ...passwords))).value, flags);
    });
}

async function show({ path, address, seed }: LoadedKey, { prefix, json, addressPrefix }: Flags): Promise<void> {
  const cosmos = cosmosAddress(seed, prefix);
  if (json) return printJson({ path, address, cosmos_address: cosmos });
  // It is to be funded, and a command does not pay hex that nobody knows.
  const own = toBech32(address, await localAddressPrefix({ addressPrefix }));
  print([`file             ${path}`, `Cosmos address   ${cosmos}`, `Potoroo address  ${own}`]);
}
