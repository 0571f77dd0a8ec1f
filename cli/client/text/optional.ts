import { CodedError } from '#runtime/errors.ts';

/** For a detail that must not fail its command: null if a node is too old or too busy, or a file is unusable. */
export async function unlessUnavailable<T>(detail: Promise<T>): Promise<T | null> {
  try {
    return await detail;
  } catch (error) {
    if (error instanceof CodedError) return null;
    throw error;
  }
}
