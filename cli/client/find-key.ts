/** Finds and opens the key that a name, an address or a path stands for. */

import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { looksLikeBech32, normalizeAddress } from '#chain/encoding/address-text.ts';
import { normalizeHex } from '#chain/encoding/hex.ts';
import { homeLayout } from '#config/home-layout.ts';
import { type KeyInfo, type KeyListing, type LoadedKey, listKeys, loadKey } from '#keys/keystore.ts';
import { ACCOUNT_NAMES, listAccounts } from '#local-network/account-names.ts';
import { localnetLayout } from '#local-network/files.ts';
import { CodedError, fromErrorRecord } from '#runtime/errors.ts';
import type { Command } from '../command.ts';
import { useHome } from '../terminal/home-owner.ts';
import { type Unlocked, unlockWithPassword } from '../terminal/password.ts';
import { noteOnce } from '../terminal/terminal.ts';
import {
  addressPrefixOption,
  DEFAULT_LOCALNET,
  defaultHome,
  isNumber,
  localAddressPrefix,
  type TargetFlags,
  targetLocalnet,
  USING_LOCALNET,
  withHome,
} from './resolve-node.ts';

/** Adds the options that locate keys, for a command that needs no node. */
export function withKeys(command: Command): Command {
  return withKeysDirectory(withHome(command)).addOption(addressPrefixOption());
}

export function withKeysDirectory(command: Command): Command {
  return command.option('--keys-dir <directory>', 'key directory (default: keys in the home)');
}

export function keysDirectory({ keysDir, home, node, dir }: TargetFlags): string {
  if (keysDir !== undefined) {
    // A home has keys in keys/, and in the directories of roles below it.
    const around = ['..', '../..'].map((up) => homeLayout(join(keysDir, up))).find(({ config }) => existsSync(config));
    // Root must not give away a key that it creates elsewhere. Other users only get advice.
    if (around !== undefined || process.getuid?.() !== 0) useHome(around?.home ?? keysDir);
    return keysDir;
  }
  if (dir !== undefined || isNumber(node)) return localnetLayout(dir ?? DEFAULT_LOCALNET).accounts;
  const layout = homeLayout(home ?? defaultHome());
  useHome(layout.home);
  return layout.keys;
}

/** The keys of `keysDirectory`. A local network's accounts have their names only on that network. */
export function listSelectedKeys(flags: TargetFlags): Promise<KeyListing> {
  const [directory, local] = [keysDirectory(flags), targetLocalnet(flags)];
  return directory === local?.accounts ? listAccounts(local) : listKeys(directory);
}

/** Finds a key by address or name. @throws KEY_UNKNOWN, ADDRESS_INVALID, or the error of the key file with that name */
export async function findKey(wanted: string, flags: TargetFlags): Promise<KeyInfo> {
  const key = await searchKeys(wanted, flags);
  if (key !== undefined) return key;
  const directory = keysDirectory(flags);
  throw new CodedError('KEY_UNKNOWN', `${directory} has no key ${wanted}. ${unknownKeyFix(wanted)}`, {
    directory,
    wanted,
  });
}

export function unknownKeyFix(wanted: string): string {
  const local = `. A local network's ${wanted} exists only on that network: start it, and select it with --dir alone`;
  return `Run \`potoroo keys list\`, or pass another --keys-dir${ACCOUNT_NAMES.includes(wanted) ? local : ''}`;
}

/**
 * The key whose name stands for an address. It is never a local network's on another network, where funds would go to a
 * throwaway key.
 */
export function findNamedKey(name: string, flags: TargetFlags): Promise<KeyInfo | undefined> {
  if (targetLocalnet(flags) !== null) return searchKeys(name, flags);
  return searchKeys(name, { keysDir: keysDirectory({ keysDir: flags.keysDir, home: flags.home }) });
}

/** The keys that `findNamedKey` knows. Of two with one name, the later one applies. */
export async function listNamedKeys(flags: TargetFlags): Promise<KeyInfo[]> {
  const own = keysDirectory({ keysDir: flags.keysDir, home: flags.home });
  const local = flags.keysDir === undefined ? targetLocalnet(flags) : null;
  const [{ keys }, accounts] = [await listKeys(own), local === null ? [] : (await listAccounts(local)).keys];
  return keysDirectory(flags) === own ? [...accounts, ...keys] : [...keys, ...accounts];
}

/** On a local network, both its accounts and the user's own keys are known. Those of `keysDirectory` come first. */
async function searchKeys(wanted: string, flags: TargetFlags): Promise<KeyInfo | undefined> {
  const hex = normalizeHex(await keyWithoutBech32(wanted, flags));
  const pick = ({ keys, broken }: KeyListing): KeyInfo | undefined => {
    const key = keys.find(({ address, name }) => address === hex || name === wanted);
    const damaged = broken.find(({ path }) => basename(path, '.json') === wanted);
    if (key === undefined && damaged !== undefined) throw fromErrorRecord(damaged.error);
    return key;
  };
  const selected = pick(await listSelectedKeys(flags));
  const local = flags.keysDir === undefined ? targetLocalnet(flags) : null;
  if (local === null) return selected;
  const own = keysDirectory({ home: flags.home });
  if (keysDirectory(flags) !== own) return selected ?? pick(await listKeys(own));
  const account = pick(await listAccounts(local));
  if (selected === undefined && account !== undefined && flags.node === undefined) noteOnce(USING_LOCALNET);
  if (selected !== undefined && account !== undefined && selected.address !== account.address)
    noteOnce(`${wanted} is your key in ${own}. For the local network's ${wanted}, pass --dir ${DEFAULT_LOCALNET}`);
  return selected ?? account;
}

/**
 * Converts a key's Bech32 address to hex. A name, a path or hex is returned unchanged.
 * @throws ADDRESS_INVALID
 */
export async function keyWithoutBech32(
  wanted: string,
  flags: TargetFlags,
  findPrefix: (flags: TargetFlags) => Promise<string> = localAddressPrefix,
): Promise<string> {
  // A name such as node1backup has the same shape, but is much shorter than an address or has a file.
  const isName = wanted.length < 32 || existsSync(join(keysDirectory(flags), `${wanted}.json`));
  return isName || !looksLikeBech32(wanted) ? wanted : normalizeAddress(wanted, await findPrefix(flags));
}

/** @param wanted a name, an address, or the path of a key file. @throws as findKey */
export async function findKeyPath(wanted: string, flags: TargetFlags): Promise<string> {
  return wanted.includes('/') && existsSync(wanted) ? wanted : (await findKey(wanted, flags)).path;
}

/** Opens a key for signing. Prompts for the password if the key is encrypted and no password file was given. */
export async function openKey(wanted: string, flags: TargetFlags): Promise<LoadedKey> {
  return (await unlockKey(wanted, flags)).value;
}

/** Like openKey, but also returns the password that was typed. */
export async function unlockKey(wanted: string, flags: TargetFlags): Promise<Unlocked<LoadedKey>> {
  const path = await findKeyPath(wanted, flags);
  return unlockWithPassword(flags, path, (...passwords) => loadKey(path, ...passwords));
}
