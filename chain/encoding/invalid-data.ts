import { CodedError, INTERNAL_ERROR, KERNEL_TRAP } from '#runtime/errors.ts';

/** Failures of this node that can interrupt a decoder or a signature check. They say nothing about the data. */
const LOCAL_FAULTS: ReadonlySet<string> = new Set([
  INTERNAL_ERROR,
  KERNEL_TRAP,
  'KERNEL_FAILED',
  'KERNEL_MISSING',
  'ADDRESS_SPACE_LIMIT',
  'TRIE_MEMORY_FULL',
  'VERIFY_QUEUE_FULL',
  'VERIFY_POOL_FAILED',
  'VERIFY_POOL_CLOSED',
]);

/**
 * True if a decoder or verifier refused its input. They report that with a coded error. Anything else is a bug or a
 * lack of memory, and must not count against the peer that sent the data.
 */
export function isInvalidData(error: unknown): error is CodedError {
  return error instanceof CodedError && !LOCAL_FAULTS.has(error.code);
}

/** Runs a decoder or verifier. Returns null if the data is invalid, and rethrows any other failure. */
export function nullIfInvalid<T>(check: () => T): T | null {
  try {
    return check();
  } catch (error) {
    if (isInvalidData(error)) return null;
    throw error;
  }
}
