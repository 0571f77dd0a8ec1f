import { viewOf } from '../slices.ts';
import { assertFits, DIGEST_BYTES, hashKernel } from './kernel.ts';

/**
 * Hashes `count` messages of `length` bytes, as many per kernel call as fit. `fill` writes message `i` at `offset` in
 * the buffer, and `take` reads its digest at `offset`. Neither callback may keep the buffer or compute a hash.
 * @throws CodedError KERNEL_MISSING; KERNEL_MESSAGE_TOO_LONG if a single message does not fit (1 MiB)
 */
export function sha256Batch(
  count: number,
  length: number,
  fill: (i: number, buffer: Uint8Array, offset: number, view: DataView) => void,
  take: (i: number, buffer: Uint8Array, offset: number, view: DataView) => void,
): void {
  const kernel = hashKernel();
  const { input, output, batchMax } = kernel;
  const [inputView, outputView] = [viewOf(input), viewOf(output)];
  assertFits(length, kernel);
  const fits = Math.min(Math.floor(input.length / Math.max(length, 1)), batchMax);
  for (let first = 0; first < count; first += fits) {
    const batch = Math.min(fits, count - first);
    for (let i = 0; i < batch; i++) fill(first + i, input, i * length, inputView);
    kernel.hashEqual(batch, length, length);
    for (let i = 0; i < batch; i++) take(first + i, output, i * DIGEST_BYTES, outputView);
  }
}
