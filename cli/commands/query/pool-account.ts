import { type getAccount, getSupply } from '#api/routes/holders/accounts.ts';
import type { ResponseOf } from '#api/routes/route.ts';
import { isPoolAddress } from '#api/text/recipient.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';

/**
 * A pool in the form of an account. The ledger keeps pools apart, so the node's account at that address is empty.
 * @returns null for any other address
 */
export async function readPoolAccount(
  client: NodeClient,
  address: string,
  height: number,
): Promise<ResponseOf<typeof getAccount> | null> {
  if (!isPoolAddress(address)) return null;
  const pool = (await client.call(getSupply, { height })).pools.find((one) => one.address === address);
  return pool === undefined ? null : { address, coins: [{ amount: pool.amount, denom: pool.denom }] };
}
