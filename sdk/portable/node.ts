import { sha256, sha512 } from '@noble/hashes/sha2.js';
import { sha3_256 } from '@noble/hashes/sha3.js';
import { Buffer } from 'buffer/';

/**
 * Replacements for the Node modules that chain code uses, in the page's light client and in `potoroo/client`. The build
 * substitutes this file for all of them. Signatures and tries are verified by the same kernels as in a node; the hashes
 * here are for single messages.
 */

export { Buffer };

const HASHES = { sha256, sha512, 'sha3-256': sha3_256 };
type Algorithm = keyof typeof HASHES;

export function hash(algorithm: Algorithm, message: Uint8Array, encoding: 'buffer' | 'binary'): Uint8Array | string {
  const digest = HASHES[algorithm](message);
  return encoding === 'binary' ? String.fromCharCode(...digest) : digest;
}

export function createHash(algorithm: Algorithm) {
  const state = HASHES[algorithm].create();
  const made = {
    update(message: Uint8Array) {
      state.update(message);
      return made;
    },
    digest: () => state.digest(),
  };
  return made;
}

export function randomBytes(length: number): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(length));
}

const environment = new Map<string, unknown>();
export const getEnvironmentData = (key: string): unknown => environment.get(key);
export const setEnvironmentData = (key: string, value: unknown): void => void environment.set(key, value);

/** Only kernels are read, and the page's worker has already fetched those. */
export function readFileSync(url: URL): never {
  throw new Error(`${url} was not fetched`);
}
export const fileURLToPath = String;

/** The light client never signs, and the client has its own signers. */
function refuse(): never {
  throw new Error('this function needs Node.js');
}

/** Neither library calls these. */
export { refuse as createPrivateKey, refuse as createPublicKey, refuse as sign, refuse as crc32 };
