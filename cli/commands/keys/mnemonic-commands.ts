import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { MAX_CHILD_INDEX } from '#keys/derive-key.ts';
import { type CreateKeyOptions, createKey, type KeyInfo, writeSecretFile } from '#keys/keystore.ts';
import { createMnemonic, seedOfMnemonic } from '#keys/mnemonic.ts';
import { readSecretText } from '#keys/secret-file.ts';
import { withKeys } from '../../client/find-key.ts';
import type { CommonFlags } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { checkNewKeyFlags, type PasswordFlags, promptPassword } from '../../terminal/password.ts';
import { note, usageError } from '../../terminal/terminal.ts';
import { addKey, parseIndex } from './transfer-commands.ts';

/** 24 words are at most 215 characters. */
const MAX_FILE_BYTES = 16 * 1024;
const WORDS_PER_LINE = 6;

export interface MnemonicFlags {
  mnemonic?: boolean;
  mnemonicOut?: string;
}

interface RecoverFlags extends CommonFlags, PasswordFlags {
  mnemonicFile?: string;
  passphraseFile?: string;
  index: string;
  solana?: boolean;
  name?: string;
}

/** Redirected output ends up in logs, so a mnemonic is shown only on a terminal. @throws USAGE */
export function checkMnemonicFlags({ mnemonic, mnemonicOut }: MnemonicFlags): void {
  if (mnemonic && mnemonicOut === undefined && !process.stderr.isTTY)
    throw usageError('there is no terminal to show the mnemonic on. Write it to a file with --mnemonic-out');
}

/** Creates the first key of a new mnemonic, and shows the mnemonic or writes it to `out`. */
export async function createKeyWithMnemonic(
  directory: string,
  options: CreateKeyOptions,
  out: string | undefined,
): Promise<KeyInfo> {
  const mnemonic = createMnemonic();
  // The file is written first, so that no key exists without its backup.
  if (out !== undefined) await writeSecretFile(out, `${mnemonic}\n`);
  const key = await createKey(directory, { ...options, seed: seedOfMnemonic(mnemonic) }).catch(async (error) => {
    if (out !== undefined) await rm(out);
    throw error;
  });
  const warning = 'Anyone who has these words controls the account. Keep them offline';
  if (out !== undefined) note(`${out} contains the mnemonic, unencrypted. ${warning}, and delete the file.`);
  else note(['', ...wordLines(mnemonic), '', `${warning}. They are not stored, and are not shown again.`, '']);
  return key;
}

function wordLines(mnemonic: string): string[] {
  const cells = mnemonic.split(' ').map((word, i) => `${String(i + 1).padStart(4)} ${word.padEnd(8)}`);
  return Array.from({ length: cells.length / WORDS_PER_LINE }, (_, line) =>
    cells.slice(line * WORDS_PER_LINE, (line + 1) * WORDS_PER_LINE).join(''),
  );
}

export function recoverCommand(): Command {
  return withKeys(new Command('recover'))
    .description("Recover the key at m/44'/635'/index' from a BIP-39 mnemonic. Prompts for the words")
    .option('--mnemonic-file <file>', 'read the words from this file')
    .option('--passphrase-file <file>', 'file with the BIP-39 passphrase on its first line, if the mnemonic has one')
    .option('--index <index>', `account index, from 0 to ${MAX_CHILD_INDEX}`, '0')
    .option('--solana', "recover a browser wallet's Solana account, at m/44'/501'/index'/0'")
    .option('--name <name>', 'name of the key file (default: its address)')
    .option('--password-file <file>', 'file with the password for the key file on its first line')
    .option('--unencrypted', 'store the key unencrypted (for test networks)', false)
    .jsonOption()
    .notes(`A mnemonic has 12 to 24 English words, in any letter case.
The words cannot be passed as arguments, because process lists and the shell history would expose them.`)
    .examples(
      'potoroo keys recover --name alice',
      'potoroo keys recover --name alice-1 --index 1 --mnemonic-file ./words --password-file ./secret',
    )
    .action(recover);
}

async function recover(flags: RecoverFlags): Promise<void> {
  const index = parseIndex('--index', flags.index);
  checkNewKeyFlags(flags);
  const { passphraseFile } = flags;
  // Spaces are part of a passphrase, as in other wallets.
  const passphrase = passphraseFile === undefined ? '' : readSecret(passphraseFile).split(/\r?\n/, 1)[0];
  const seed = seedOfMnemonic(await readMnemonic(flags.mnemonicFile), { index, passphrase, solana: flags.solana });
  await addKey(seed, flags, undefined);
}

export async function readMnemonic(file: string | undefined): Promise<string> {
  if (file !== undefined) return readSecret(file);
  if (!process.stdin.isTTY) throw usageError('there is no terminal to prompt for the mnemonic. Pass --mnemonic-file');
  return promptPassword('mnemonic, on one line (not shown): ');
}

/** @throws USAGE, without the name: it may be the secret itself, passed by mistake */
function readSecret(name: string): string {
  if (!existsSync(name)) throw usageError('--mnemonic-file and --passphrase-file take the path of an existing file');
  return readSecretText({ name, code: 'MNEMONIC_INVALID', maxBytes: MAX_FILE_BYTES });
}
