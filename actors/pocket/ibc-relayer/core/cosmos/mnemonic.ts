import { HARDENED_OFFSET, HDKey } from '@scure/bip32';
import { mnemonicToSeedSync } from '@scure/bip39';
import { normalizeMnemonic } from '#keys/mnemonic.ts';

/** The first account of most Cosmos wallets. */
export const DEFAULT_HD_PATH = "m/44'/118'/0'/0/0";

/** A BIP-32 path of up to ten levels, with its hardened ones marked by `'`. `h` means the same. Null if malformed. */
export function parseHdPath(text: string): string | null {
  const path = text.replace(/h/gi, "'");
  const isValid = /^m(\/\d{1,10}'?){1,10}$/.test(path) && path.match(/\d+/g)!.every((n) => Number(n) < HARDENED_OFFSET);
  return isValid ? path : null;
}

/** The secp256k1 key of a Cosmos wallet's account. @throws MNEMONIC_INVALID */
export function cosmosKeyOfMnemonic(mnemonic: string, path = DEFAULT_HD_PATH): Uint8Array {
  return HDKey.fromMasterSeed(mnemonicToSeedSync(normalizeMnemonic(mnemonic))).derive(path).privateKey!;
}
