import type { KeyInfo } from '../../../actors/pocket/keys/keystore.ts';
import { print, printJson } from '../../terminal/terminal.ts';

/** The JSON form of a key's public information. */
export function keyToJson({ name, address, publicKey, encrypted, path }: KeyInfo) {
  return { name, address, public_key: publicKey, encrypted, path };
}

export function showKey(key: KeyInfo, json: boolean): void {
  if (json) printJson(keyToJson(key));
  else for (const [field, value] of Object.entries(keyToJson(key))) print(`${field.padEnd(10)}  ${value}`);
}
