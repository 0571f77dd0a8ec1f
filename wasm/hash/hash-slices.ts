import { hash } from 'node:crypto';
import { copyBytes, type Slices, sliceAt } from '../slices.ts';
import { DIGEST_BYTES, hashKernel } from './kernel.ts';

export type SliceAlgorithm = 'sha256' | 'sha3-256';

/**
 * Returns the concatenated digests of the slices. One that does not fit in the kernel is hashed by OpenSSL.
 * @param prefix a byte that is hashed before each slice
 * @throws CodedError KERNEL_MISSING
 */
export function hashSlices(algorithm: SliceAlgorithm, slices: Slices, prefix?: number): Uint8Array {
  const { bytes, starts, ends } = slices;
  const kernel = hashKernel();
  const { input, offsets, output, batchMax } = kernel;
  const head = prefix === undefined ? new Uint8Array() : Uint8Array.of(prefix);
  const digests = new Uint8Array(DIGEST_BYTES * starts.length);
  for (let first = 0, next = 0; first < starts.length; first = next) {
    let at = 0;
    for (; next < starts.length && next - first < batchMax; next++) {
      if (at + head.length + ends[next]! - starts[next]! > input.length) break;
      offsets[next - first] = at;
      if (prefix !== undefined) input[at++] = prefix;
      at = copyBytes(bytes, starts[next]!, ends[next]!, input, at);
    }
    if (next === first) {
      digests.set(hash(algorithm, Buffer.concat([head, sliceAt(slices, next++)]), 'buffer'), DIGEST_BYTES * first);
    } else {
      offsets[next - first] = at;
      kernel.hashMixed(next - first, algorithm);
      digests.set(output.subarray(0, DIGEST_BYTES * (next - first)), DIGEST_BYTES * first);
    }
  }
  return digests;
}
