import { fromHex, normalizeHex } from '#chain/encoding/hex.ts';
import { type LoadedKey, readKeyInfo } from '#keys/keystore.ts';
import { orNull } from '#runtime/errors.ts';
import { addressOfKey, type Signer } from '#sdk/client/signer.ts';
import { sign } from '#wasm/ed25519/ed25519.ts';
import { usageError } from '../terminal/terminal.ts';
import { findKeyPath, keyWithoutBech32 } from './find-key.ts';
import type { TargetFlags } from './resolve-node.ts';

/** The account that signs a transaction, here or on another machine. Both fields are hex. */
export interface Sender {
  readonly address: string;
  /** @throws USAGE if only the address was given */
  readonly publicKey: string;
}

/** Signs with OpenSSL. */
export function signerOf({ publicKey, seed }: LoadedKey): Signer {
  return { publicKey: fromHex(publicKey), sign: (bytes) => sign(seed, bytes) };
}

/**
 * Finds an account without its private key or password.
 * @param wanted a key as for openKey, or the address or public key of one that is elsewhere
 * @throws KEY_UNKNOWN, KEY_FILE_*
 */
export async function findSender(wanted: string, flags: TargetFlags): Promise<Sender> {
  const hex = normalizeHex(await keyWithoutBech32(wanted, flags));
  if (!/^(?:[0-9a-f]{40}|[0-9a-f]{64})$/.test(hex)) return readKeyInfo(await findKeyPath(wanted, flags));
  const path = await orNull(findKeyPath(wanted, flags), 'KEY_UNKNOWN');
  if (path !== null) return readKeyInfo(path);
  if (hex.length === 64) return { address: addressOfKey(hex), publicKey: hex };
  return {
    address: hex,
    get publicKey(): string {
      throw usageError(
        'this transaction contains the public key of its signer. Pass it instead of the address (potoroo keys show KEY --field public_key)',
      );
    },
  };
}
