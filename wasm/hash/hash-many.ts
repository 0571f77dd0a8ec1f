import { hash } from 'node:crypto';
import { type Algorithm, assertFits, digestBytes, type HashKernel, hashKernel } from './kernel.ts';

/**
 * Longer SHA-256 messages are hashed by OpenSSL. Its hardware instructions are twice as fast per byte, which above
 * this size outweighs the call overhead of 0.6 µs.
 */
const SHA256_IN_KERNEL_BYTES = 1_300;

/**
 * Returns the concatenated digests of many messages. It pays off from two messages: the kernel computes four SHA-256
 * digests at once and avoids the calls into OpenSSL.
 * @throws CodedError KERNEL_MESSAGE_TOO_LONG (1 MiB; SHA-256 has no limit), KERNEL_MISSING
 */
export function hashMany(
  algorithm: Algorithm,
  messages: readonly Uint8Array[],
  kernel: HashKernel = hashKernel(),
): Uint8Array {
  const size = digestBytes(algorithm);
  const digests = new Uint8Array(size * messages.length);
  for (let first = 0; first < messages.length;) {
    const end = hashNext(kernel, algorithm, messages, first);
    digests.set(kernel.output.subarray(0, size * (end - first)), size * first);
    first = end;
  }
  return digests;
}

/**
 * Hashes as many messages as fit into the kernel, starting at `first`, and leaves the digests in its output.
 * @returns the index after the last hashed message
 * @throws CodedError KERNEL_MESSAGE_TOO_LONG if the first message does not fit
 */
function hashNext(kernel: HashKernel, algorithm: Algorithm, messages: readonly Uint8Array[], first: number): number {
  const { input, offsets, batchMax, output } = kernel;
  const most = algorithm === 'sha256' ? SHA256_IN_KERNEL_BYTES : Number.POSITIVE_INFINITY;
  const elsewhere: number[] = [];
  let at = 0;
  let next = first;
  for (; next < messages.length && next - first < batchMax; next++) {
    const message = messages[next] as Uint8Array;
    const isLong = message.length > most;
    if (!isLong && at + message.length > input.length) break;
    // A message that OpenSSL hashes is passed to the kernel as an empty one.
    offsets[next - first] = at;
    if (isLong) {
      elsewhere.push(next);
      continue;
    }
    input.set(message, at);
    at += message.length;
  }
  if (next === first) assertFits((messages[first] as Uint8Array).length, kernel);
  offsets[next - first] = at;
  kernel.hashMixed(next - first, algorithm);
  for (const i of elsewhere)
    output.set(hash('sha256', messages[i] as Uint8Array, 'buffer'), digestBytes(algorithm) * (i - first));
  return next;
}
