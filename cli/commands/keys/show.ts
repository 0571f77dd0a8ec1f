import { basename } from 'node:path';
import { toBech32 } from '#chain/encoding/address-text.ts';
import type { KeyInfo } from '#keys/keystore.ts';
import { type CommonFlags, localAddressPrefix } from '../../client/resolve-node.ts';
import { formatFields } from '../../terminal/columns.ts';
import { print, printJson } from '../../terminal/terminal.ts';

export interface ShowFlags extends CommonFlags {
  bech32?: boolean;
  field?: string;
}

/** The JSON form of a key's public information. With a prefix, it also has the address in Bech32. */
export function keyToJson({ name, address, publicKey, encrypted, path }: KeyInfo, prefix?: string) {
  const bech32 = prefix === undefined ? {} : { bech32: toBech32(address, prefix) };
  // `name` is always that of the file. A local network has further names for two of its keys.
  const own = basename(path, '.json');
  return {
    name: own,
    ...(name !== own && { alias: name }),
    address,
    ...bech32,
    public_key: publicKey,
    encrypted,
    path,
  };
}

export async function showKey(key: KeyInfo, flags: ShowFlags): Promise<void> {
  const shown = keyToJson(key, await shownPrefix(flags));
  if (flags.json) printJson(shown);
  else print(formatFields(shown, 10));
}

/** Finding the prefix may read a large genesis file, so JSON has Bech32 only on request. */
export async function shownPrefix(flags: ShowFlags): Promise<string | undefined> {
  if (flags.bech32 || flags.field?.endsWith('bech32')) return localAddressPrefix(flags);
  // The key may just have been created, so an unusable genesis file must not fail the command.
  return flags.json ? undefined : localAddressPrefix(flags).catch(() => undefined);
}
