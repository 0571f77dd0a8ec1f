import { blake2b } from '@noble/hashes/blake2.js';
import { toHex } from '#wasm/bytes.ts';
import { hashMany } from '#wasm/hash/hash-many.ts';
import { LruMap } from '#wasm/lru.ts';
import { blob, join, record, uint } from './cbor-writer.ts';

export const HASH_BYTES = 32;
/** Length of address roots and key hashes. */
export const ROOT_BYTES = 28;
/** An Ed25519 key and its chain code. */
export const KEY_BYTES = 64;
export const ED25519_BYTES = 32;
export const SIGNATURE_BYTES = 64;

/** The longest message that the kernel hashes. */
const KERNEL_MESSAGE_BYTES = 1 << 20;
const KEYS_KEPT = 1024;

const keyNames = new LruMap<string, string>(KEYS_KEPT);

/** BLAKE2b-256. */
export function digest(message: Uint8Array): Uint8Array {
  return digests([message])[0] as Uint8Array;
}

/** BLAKE2b-256 of each message, in one batch. */
export function digests(messages: readonly Uint8Array[]): Uint8Array[] {
  const isLong = (message: Uint8Array): boolean => message.length > KERNEL_MESSAGE_BYTES;
  const short = messages.some(isLong) ? messages.map((one) => (isLong(one) ? new Uint8Array() : one)) : messages;
  const hashes = split(hashMany('blake2b-256', short), HASH_BYTES);
  if (short === messages) return hashes;
  return hashes.map((hash, i) =>
    isLong(messages[i] as Uint8Array) ? blake2b(messages[i] as Uint8Array, { dkLen: HASH_BYTES }) : hash,
  );
}

/** BLAKE2b-224 of the SHA3-256 of each message, in one batch. Used for key hashes and address roots. */
export function addressHashes(messages: readonly Uint8Array[]): Uint8Array[] {
  return split(hashMany('blake2b-224', split(hashMany('sha3-256', messages), HASH_BYTES)), ROOT_BYTES);
}

/** The hex hash of a 64-byte key. Results are cached, because only a few keys sign blocks. */
export function hashKey(key: Uint8Array): string {
  const bytes = latin1(key);
  const known = keyNames.get(bytes);
  if (known !== undefined) return known;
  const name = toHex(addressHashes([blob(key)])[0] as Uint8Array);
  keyNames.set(bytes, name);
  return name;
}

/** The preimage of an address root: the key type (0 wallet, 2 redeem), the key and the original attribute bytes. */
export function addressRootInput(type: number, key: Uint8Array, attributes: Uint8Array): Uint8Array {
  return join(Uint8Array.of(0x83), uint(type), record(uint(type), blob(key)), attributes);
}

/** Bytes as a map key, half as long as hex. */
export function latin1(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1');
}

function split(joined: Uint8Array, size: number): Uint8Array[] {
  return Array.from({ length: joined.length / size }, (_, i) => joined.subarray(i * size, (i + 1) * size));
}
