import { hash } from 'node:crypto';
import { messageAt } from '../slice-loader.ts';
import type { GappedSlices, Slices } from '../slices.ts';
import { DIGEST_BYTES, hashKernel } from './kernel.ts';

export type SliceAlgorithm = 'sha256' | 'sha3-256';

/**
 * Returns the concatenated digests of the slices. One that does not fit in the kernel is hashed by OpenSSL.
 * @param prefix a byte that is hashed before each slice
 * @throws CodedError KERNEL_MISSING
 */
export function hashSlices(algorithm: SliceAlgorithm, slices: Slices | GappedSlices, prefix?: number): Uint8Array {
  const kernel = hashKernel();
  const digests = new Uint8Array(DIGEST_BYTES * slices.starts.length);
  for (let first = 0; first < slices.starts.length;) {
    const count = kernel.hashSlices(algorithm, slices, first, prefix);
    if (count > 0) {
      digests.set(kernel.output.subarray(0, DIGEST_BYTES * count), DIGEST_BYTES * first);
      first += count;
    } else {
      const head = prefix === undefined ? new Uint8Array() : Uint8Array.of(prefix);
      digests.set(hash(algorithm, Buffer.concat([head, messageAt(slices, first)]), 'buffer'), DIGEST_BYTES * first);
      first++;
    }
  }
  return digests;
}
