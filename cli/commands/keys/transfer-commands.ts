import { Option } from 'commander';
import { eraseMark } from '#actors/pocket/signer/io/unused-key-mark.ts';
import { unusedKeyMarkIn } from '#config/home-layout.ts';
import { deriveChildSeed, MAX_CHILD_INDEX } from '#keys/derive-key.ts';
import { createKey, writeSecretFile } from '#keys/keystore.ts';
import { PORTABLE_FORMATS, type PortableFormat, portableKey, readPortableKey } from '#keys/portable-key.ts';
import { readSecretText } from '#keys/secret-file.ts';
import { keysDirectory, unlockKey, withKeys } from '../../client/find-key.ts';
import type { CommonFlags } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { chooseProtection, type PasswordFlags, unlockWithPassword } from '../../terminal/password.ts';
import { note, print, printJson, usageError } from '../../terminal/terminal.ts';
import { inOwnDirectory } from './own-directory.ts';
import { showKey } from './show.ts';
import { warnIfValidatorKey } from './validator-home.ts';

/** A key file is about 500 bytes. */
const MAX_KEY_BYTES = 16 * 1024;

type Flags = CommonFlags & PasswordFlags;
interface NewKeyFlags extends Flags {
  name?: string;
}
interface ExportFlags extends Flags {
  out: string;
  format: PortableFormat;
}

export function importCommand(): Command {
  return withKeys(new Command('import'))
    .description('Import a Potoroo key file, the JSON file of an earlier Pocket client, or a file of 128 hex digits')
    .argument('<file>', 'file with the private key')
    .option('--name <name>', 'name of the key (default: its address)')
    .option('--password-file <file>', 'password file for both the imported file and the new key')
    .option('--new-password-file <file>', 'separate password file for the new key')
    .option('--unencrypted', 'store the key unencrypted (for test networks)', false)
    .jsonOption()
    .notes(`
A private key cannot be passed as an argument, because process lists and the shell history would expose it.
`)
    .examples(
      'potoroo keys import ./keyfile.json --name alice',
      'potoroo keys import ./private.hex --name bob --password-file ./secret',
    )
    .action(async (file: string, flags: NewKeyFlags) => {
      const text = readSecretText({ name: file, code: 'KEY_FILE_INVALID', maxBytes: MAX_KEY_BYTES });
      const { value: seed, typed } = await unlockWithPassword(flags, file, (...passwords) =>
        readPortableKey(text, file, passwords),
      );
      await addKey(seed, flags, typed);
      note(`${file} still contains the key. Delete it, or keep it as a backup that only you can read.`);
    });
}

export function exportCommand(): Command {
  return withKeys(new Command('export'))
    .description('Export a private key to a file (mode 0600) for other Pocket clients')
    .argument('<key>', 'key name, address, or path of a key file')
    .requiredOption('--out <file>', 'file to write; must not exist')
    .addOption(
      new Option('--format <format>', 'json: encrypted; raw: unencrypted, 128 hex digits')
        .choices(PORTABLE_FORMATS)
        .default('json'),
    )
    .option('--dir <directory>', 'use the account keys of this local network')
    .option('--password-file <file>', 'password file for both the key and the exported file')
    .option('--new-password-file <file>', 'separate password file for the exported file')
    .jsonOption()
    .notes('For a backup, copy the key file itself: it resists password guessing better than the export format.')
    .examples(
      'potoroo keys export alice --out ./alice.json',
      'potoroo keys export alice --out ./alice.hex --format raw --password-file ./secret',
    )
    .action(async (wanted: string, flags: ExportFlags) => {
      const { out, format } = flags;
      if (format === 'raw' && flags.newPasswordFile !== undefined) throw usageError('--format raw has no password');
      const { value: key, typed } = await unlockKey(wanted, inOwnDirectory(flags));
      await writeSecretFile(out, await exportedText(key.seed, flags, typed));
      if (flags.json) printJson({ out, format, address: key.address });
      else print(`${out}: the private key of ${key.address}${format === 'raw' ? ', unencrypted' : ''}`);
      await warnIfValidatorKey(
        key,
        ({ home }) =>
          `This is the validator key of ${home}. Two signers with one key can fork the chain. See docs/operate/signer.md.`,
      );
    });
}

async function exportedText(seed: Uint8Array, flags: ExportFlags, typed: string | undefined): Promise<string> {
  if (flags.format === 'raw') return portableKey(seed, 'raw');
  const protection = await chooseProtection(flags, typed);
  return portableKey(seed, 'json', 'password' in protection ? protection.password : '');
}

export function deriveCommand(): Command {
  return withKeys(new Command('derive'))
    .description("Derive a child key with SLIP-0010 at m/44'/635'/index', as earlier Pocket clients do")
    .argument('<key>', 'key name, address, or path of a key file')
    .argument('<index>', `index of the child key, from 0 to ${MAX_CHILD_INDEX}`)
    .option('--name <name>', 'name of the child (default: its address)')
    .option('--password-file <file>', 'password file for both the key and the child key')
    .option('--new-password-file <file>', 'separate password file for the child key')
    .option('--unencrypted', 'store the child key unencrypted (for test networks)', false)
    .jsonOption()
    .examples('potoroo keys derive alice 1 --name alice-1')
    .action(async (wanted: string, text: string, flags: NewKeyFlags) => {
      const index = parseIndex('<index>', text);
      const { value: key, typed } = await unlockKey(wanted, inOwnDirectory(flags));
      await addKey(deriveChildSeed(key.seed, index), flags, typed);
    });
}

/** @throws USAGE */
export function parseIndex(name: string, text: string): number {
  if (/^\d{1,10}$/.test(text) && Number(text) <= MAX_CHILD_INDEX) return Number(text);
  throw usageError(`${name} must be a whole number from 0 to ${MAX_CHILD_INDEX}`);
}

/** Stores a key and prints it. @param typed the password that the user has already typed */
export async function addKey(seed: Uint8Array, flags: NewKeyFlags, typed: string | undefined): Promise<void> {
  const protection = await chooseProtection(flags, typed);
  const directory = keysDirectory(flags);
  const key = await createKey(directory, { ...protection, name: flags.name, seed });
  // A key that returns to the home that created it has been elsewhere.
  if (key.name === 'validator') eraseMark(unusedKeyMarkIn(directory));
  await showKey(key, flags);
}
