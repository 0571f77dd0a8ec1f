import { hash } from 'node:crypto';

export { crc32 } from 'node:zlib';

/**
 * Hashes a single message. `crypto.hash` is 1.3 to 1.6 times faster than `createHash`, which allocates an object per
 * message. Batches of trie nodes use the kernel instead (see kernel.ts).
 *
 * The result is a plain Uint8Array that owns its memory. A Buffer would not do: its `slice` returns a view, and it is
 * not deeply equal to the Uint8Array that a decoder returns.
 */
export function sha256(bytes: Uint8Array): Uint8Array {
  return digestOf('sha256', bytes);
}

export function sha512(bytes: Uint8Array): Uint8Array {
  return digestOf('sha512', bytes);
}

/** SHA3-256 (FIPS 202), not the Keccak of Ethereum. */
export function sha3_256(bytes: Uint8Array): Uint8Array {
  return digestOf('sha3-256', bytes);
}

/** Goes through a string, because allocating and freeing a Buffer's off-heap memory costs as much as the hash. */
function digestOf(algorithm: string, bytes: Uint8Array): Uint8Array {
  const text = hash(algorithm, bytes, 'binary');
  const digest = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) digest[i] = text.charCodeAt(i);
  return digest;
}
