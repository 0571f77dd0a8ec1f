import { toBech32 } from '../../../actors/pocket/chain/encoding/address-text.ts';
import type { KeyInfo } from '../../../actors/pocket/keys/keystore.ts';
import { formatFields } from '../../terminal/columns.ts';
import { print, printJson } from '../../terminal/terminal.ts';

/** The JSON form of a key's public information. With a prefix, it also has the address in Bech32. */
export function keyToJson({ name, address, publicKey, encrypted, path }: KeyInfo, prefix?: string) {
  const bech32 = prefix === undefined ? {} : { bech32: toBech32(address, prefix) };
  return { name, address, ...bech32, public_key: publicKey, encrypted, path };
}

export function showKey(key: KeyInfo, json: boolean, prefix?: string): void {
  if (json) printJson(keyToJson(key, prefix));
  else print(formatFields(keyToJson(key, prefix), 10));
}
