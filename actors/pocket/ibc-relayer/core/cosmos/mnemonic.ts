import { HDKey } from '@scure/bip32';
import { mnemonicToSeedSync } from '@scure/bip39';
import { normalizeMnemonic } from '../../../keys/mnemonic.ts';

/** The secp256k1 key of a Cosmos wallet's first account. @throws MNEMONIC_INVALID */
export function cosmosKeyOfMnemonic(mnemonic: string): Uint8Array {
  return HDKey.fromMasterSeed(mnemonicToSeedSync(normalizeMnemonic(mnemonic))).derive("m/44'/118'/0'/0/0").privateKey!;
}
