import { hashSlices, type SliceAlgorithm } from '../hash/hash-slices.ts';
import type { Slices } from '../slices.ts';
import { verifyPacked } from './ed25519.ts';

/** Packed signatures to verify, or slices to hash. */
export type PoolTask = { readonly bytes: Uint8Array } | (Slices & { readonly algorithm: SliceAlgorithm });

/** Returns one byte for each signature (1: valid), or the concatenated digests. */
export default function runTask(task: PoolTask): Uint8Array {
  return 'algorithm' in task ? hashSlices(task.algorithm, task) : verifyPacked(task.bytes);
}
