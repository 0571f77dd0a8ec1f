import { createHmac } from 'node:crypto';
import { addressOf } from '#chain/encoding/address.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';

/**
 * The mempool limits pending transactions per sender, so the load needs many senders. The number stays below the 256
 * parsed private keys that the signing code caches.
 */
const LOAD_ACCOUNTS = 200;

export interface LoadAccount {
  readonly seed: Uint8Array;
  /** 20 bytes. */
  readonly address: Uint8Array;
}

/** Derives the accounts that send and receive the load from one stored seed. */
export function loadAccounts(seed: Uint8Array): LoadAccount[] {
  return Array.from({ length: LOAD_ACCOUNTS }, (_, index) => loadAccount(seed, index));
}

export function loadAccount(seed: Uint8Array, index: number): LoadAccount {
  const own = createHmac('sha256', seed).update(`load account ${index}`).digest();
  return { seed: own, address: addressOf(publicKeyOf(own)) };
}
