import { requireSameBuild } from '#runtime/build-identity.ts';
import { hashSlices, type SliceAlgorithm } from '../hash/hash-slices.ts';
import type { GappedSlices, Slices } from '../slices.ts';
import { verifySlices } from './ed25519.ts';
import type { SignedSlices } from './verify-format.ts';

requireSameBuild(import.meta.url);

/** Signatures to verify, or slices to hash. */
export type PoolTask = SignedSlices | ((Slices | GappedSlices) & { readonly algorithm: SliceAlgorithm });

/**
 * Returns one byte for each signature (1: valid), or the concatenated digests. Piscina loads this module with `require`,
 * which wraps one that has a default export. Node.js aborts the process if the thread is terminated just then.
 */
export function runTask(task: PoolTask): Uint8Array {
  return 'algorithm' in task ? hashSlices(task.algorithm, task) : verifySlices(task);
}
