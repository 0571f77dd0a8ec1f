import { existsSync } from 'node:fs';
import { type KeyListing, listKeys } from '#keys/keystore.ts';
import { parseJson } from '#runtime/formats/text.ts';
import { readText } from '#runtime/io/files/file.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import type { LocalnetLayout } from './files.ts';

/** Scripts take the name of an account's key file for its address, so these names are kept in a file of their own. */
export const ACCOUNT_NAMES: readonly string[] = ['alice', 'bob'];
const NAMES_BYTES_MAX = 4_096;

/** Names the first two accounts once, unless a key file has one of the names, as in each network of an IBC pair. */
export async function nameAccounts(layout: LocalnetLayout): Promise<void> {
  if (existsSync(layout.accountNames)) return;
  const { keys } = await listKeys(layout.accounts);
  if (keys.some(({ name }) => ACCOUNT_NAMES.includes(name))) return;
  const unnamed = keys.filter(({ name, address }) => name === address).slice(0, ACCOUNT_NAMES.length);
  const names = Object.fromEntries(unnamed.map(({ address }, index) => [address, ACCOUNT_NAMES[index]]));
  writeFileAtomically(layout.accountNames, `${JSON.stringify(names, null, 2)}\n`, 0o644);
}

/** The network's keys with their names, in the order of their files. A file's own name wins. @throws LOCALNET_UNREADABLE */
export async function listAccounts(layout: LocalnetLayout): Promise<KeyListing> {
  const { keys, broken } = await listKeys(layout.accounts);
  if (!existsSync(layout.accountNames)) return { keys, broken };
  const source = { name: layout.accountNames, code: 'LOCALNET_UNREADABLE', maxBytes: NAMES_BYTES_MAX };
  const names = new Map(Object.entries(parseJson(readText(source), source) ?? {}));
  const isFree = (name: unknown): name is string => typeof name === 'string' && keys.every((key) => key.name !== name);
  const named = keys.map((key) => {
    const name = names.get(key.name);
    return isFree(name) ? { ...key, name } : key;
  });
  return { keys: named, broken };
}
