import { ed25519 } from '@noble/curves/ed25519.js';
import { checkArgument } from '#api/client/errors.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { HttpRequest } from '#chain/relays/relay.ts';
import type { UnsignedTransaction } from '#chain/transactions/transaction.ts';
import { type MnemonicOptions, seedOfMnemonic } from '#keys/mnemonic.ts';
import { type Hex, toBytes } from './arguments.ts';
import { markDerived, markOwn } from './known-addresses.ts';

const KEY_BYTES = 32;

/** What a signature is for. A wallet that does not trust its caller decodes the bytes with `decodeSignBytes`. */
export type SignRequest =
  | { readonly kind: 'transaction'; readonly transaction: UnsignedTransaction }
  | { readonly kind: 'keyProof'; readonly networkId: string; readonly output: string; readonly height: bigint }
  | { readonly kind: 'relay'; readonly service: string; readonly request: HttpRequest; readonly computeUnits: bigint };

/** Holds an Ed25519 key. Implement it to sign with a wallet, a hardware device or a key service. */
export interface Signer {
  /** 32 bytes. */
  readonly publicKey: Uint8Array;
  /** True if it signs only text. `client.send` and `client.sign` then prepare transactions with `signsText`. */
  readonly signsText?: boolean | undefined;
  /** Returns the Ed25519 signature (RFC 8032, 64 bytes) of exactly these bytes. */
  sign(bytes: Uint8Array, request: SignRequest): Uint8Array | Promise<Uint8Array>;
}

/** A signer whose key is in this process's memory. */
export interface LocalSigner extends Signer {
  /** 40 hex digits. */
  readonly address: string;
}

/** The address of an Ed25519 public key, as 40 hex digits. @throws ARGUMENT_INVALID */
export function addressOfKey(publicKey: Hex): string {
  const bytes = toBytes('publicKey', publicKey);
  checkArgument(bytes.length === KEY_BYTES, 'publicKey', `${KEY_BYTES} bytes`);
  return markDerived(toHex(addressOf(bytes)));
}

/**
 * @param privateKey a 32-byte Ed25519 seed, or the seed followed by its public key, as `potoroo keys export --format
 * raw` writes it
 * @throws ARGUMENT_INVALID
 */
export function signerFromKey(privateKey: Hex): LocalSigner {
  const bytes = toBytes('privateKey', typeof privateKey === 'string' ? privateKey.trim() : privateKey);
  const expected = 'a 32-byte seed, or the seed followed by its public key';
  checkArgument(bytes.length === KEY_BYTES || bytes.length === 2 * KEY_BYTES, 'privateKey', expected);
  // A copy, so that the caller can erase its own.
  const seed = Uint8Array.from(bytes.subarray(0, KEY_BYTES));
  const publicKey = ed25519.getPublicKey(seed);
  checkArgument(toHex(publicKey).startsWith(toHex(bytes.subarray(KEY_BYTES))), 'privateKey', expected);
  return { publicKey, address: markOwn(addressOfKey(publicKey)), sign: (message) => ed25519.sign(message, seed) };
}

/** The key at m/44'/635'/index' of a BIP-39 mnemonic, as `potoroo keys recover` derives it. @throws MNEMONIC_INVALID */
export function signerFromMnemonic(mnemonic: string, options?: MnemonicOptions): LocalSigner {
  return signerFromKey(seedOfMnemonic(mnemonic, options));
}
