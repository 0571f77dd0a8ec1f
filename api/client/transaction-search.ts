import { CodedError } from '#runtime/errors.ts';
import { type SearchedHeights, searchedHeights } from '../routes/fields.ts';

/** The heights that a TX_NOT_FOUND error names. Undefined for any other result, which proves no absence. */
export function searchedIn(result: unknown): SearchedHeights | undefined {
  const isNotFound = result instanceof CodedError && result.code === 'TX_NOT_FOUND';
  return isNotFound ? searchedHeights.safeParse(result.data.searched).data : undefined;
}
