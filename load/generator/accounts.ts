import { createHmac } from 'node:crypto';
import { addressOf } from '#chain/encoding/address.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';

/** A local network funds so many. */
const DEFAULT_ACCOUNTS = 200;
/** Each signing thread keeps all their keys. */
export const MAX_ACCOUNTS = 10_000;
/** At this rate, an account reaches the default `utility.max_per_sender` only if no block comes for 100 s. */
const RATE_PER_ACCOUNT = 100;
/** So few would still stay below that limit if the default mempool of 50,000 were full. */
const FEW_ACCOUNTS = 20;

export interface LoadAccount {
  readonly seed: Uint8Array;
  /** 20 bytes. */
  readonly address: Uint8Array;
}

/** Derives the accounts that send and receive the load from one stored seed. */
export function loadAccounts(seed: Uint8Array, count = DEFAULT_ACCOUNTS): LoadAccount[] {
  return Array.from({ length: count }, (_, index) => loadAccount(seed, index));
}

export function loadAccount(seed: Uint8Array, index: number): LoadAccount {
  const own = createHmac('sha256', seed).update(`load account ${index}`).digest();
  return { seed: own, address: addressOf(publicKeyOf(own)) };
}

/** Enough accounts that the mempool's limit for each sender does not limit this many requests per second. */
export function accountsFor(rate: number): number {
  return Math.min(MAX_ACCOUNTS, Math.max(FEW_ACCOUNTS, Math.ceil(rate / RATE_PER_ACCOUNT)));
}
