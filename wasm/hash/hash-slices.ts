import { copyBytes, type Slices } from '../slices.ts';
import { type Algorithm, assertFits, digestBytes, hashKernel } from './kernel.ts';

/**
 * Returns the concatenated digests of the slices.
 * @param prefix a byte that is hashed before each slice
 * @throws CodedError KERNEL_MESSAGE_TOO_LONG (1 MiB), KERNEL_MISSING
 */
export function hashSlices(algorithm: Algorithm, { bytes, starts, ends }: Slices, prefix?: number): Uint8Array {
  const kernel = hashKernel();
  const { input, offsets, output, batchMax } = kernel;
  const size = digestBytes(algorithm);
  const prefixBytes = prefix === undefined ? 0 : 1;
  const digests = new Uint8Array(size * starts.length);
  for (let first = 0, next = 0; first < starts.length; first = next) {
    assertFits(prefixBytes + ends[first]! - starts[first]!, kernel);
    let at = 0;
    for (; next < starts.length && next - first < batchMax; next++) {
      if (at + prefixBytes + ends[next]! - starts[next]! > input.length) break;
      offsets[next - first] = at;
      if (prefix !== undefined) input[at++] = prefix;
      at = copyBytes(bytes, starts[next]!, ends[next]!, input, at);
    }
    offsets[next - first] = at;
    kernel.hashMixed(next - first, algorithm);
    digests.set(output.subarray(0, size * (next - first)), size * first);
  }
  return digests;
}
