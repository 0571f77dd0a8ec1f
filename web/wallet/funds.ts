import { listDelegations } from '#api/routes/holders/delegations.ts';
import { MAX_POSITIONS } from '#chain/state/delegation/delegator.ts';
import { useLoaded } from '../data/api.ts';
import { withoutWithdrawable } from '../data/holders/positions.ts';
import { refreshCount } from '../data/live.ts';
import { client } from './client.ts';

/** An account's balance and all its delegations, at the latest block. */
export function useFunds(address: string) {
  const load = async () => {
    const { height, delegations } = await client.call(listDelegations, { delegator: address, per_page: MAX_POSITIONS });
    return {
      balance: String(await client.balance(address, { height })),
      delegations: delegations.map((one) => withoutWithdrawable(one, height)),
    };
  };
  return useLoaded(address, load, refreshCount.value);
}
