import { CodedError } from '#runtime/errors.ts';
import { MAX_BLOCK_BYTES, MAX_IBC_TRANSACTION_BYTES } from '../encoding/sizes.ts';

/**
 * The IBC transactions on one page of a list, which could otherwise take 256 MiB. Other transactions are small, and
 * only their number is limited.
 */
export const MAX_PAGE_IBC_BYTES = MAX_BLOCK_BYTES;
/** A page of this many transactions is never too large. */
export const SAFE_PAGE_ITEMS = Math.floor(MAX_PAGE_IBC_BYTES / MAX_IBC_TRANSACTION_BYTES);

/** A numbered page cannot end early, because its reader would skip the rest. @throws PAGE_TOO_LARGE */
export function checkPageSize(ibcBytes: number): void {
  if (ibcBytes <= MAX_PAGE_IBC_BYTES) return;
  const message = `The IBC transactions on this page exceed ${MAX_PAGE_IBC_BYTES} bytes. Set per_page to ${SAFE_PAGE_ITEMS}.`;
  throw new CodedError('PAGE_TOO_LARGE', message, { per_page: SAFE_PAGE_ITEMS });
}
