import { isAnyPoolAddress } from '#chain/state/pools.ts';
import { CodedError } from '#runtime/errors.ts';

/**
 * For what only an account has: a history and a proof of its balance. For a pool, they would show an empty account.
 * @param address 40 lower-case hex digits
 * @throws INVALID_REQUEST
 */
export function refusePool(address: string | undefined): void {
  if (address === undefined || !isAnyPoolAddress(address)) return;
  const message =
    'address: this is a pool, which has no history or proof of its balance. Query its balance at a height';
  throw new CodedError('INVALID_REQUEST', message);
}
