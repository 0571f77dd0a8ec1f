import { hasCode } from '#runtime/errors.ts';

/**
 * Pruning or a snapshot restore can remove the heights that an answer chose before its last statement has run. The
 * answer then begins again, so that HEIGHT_PRUNED refuses only a height that the client named.
 *
 * The failed statement leaves an error in PostgreSQL's log.
 */
export async function repeatIfPruned<T>(answer: () => T | Promise<T>): Promise<T> {
  try {
    return await answer();
  } catch (error) {
    if (!hasCode(error, 'HEIGHT_PRUNED')) throw error;
    return answer();
  }
}
