import type { Delegation } from '#sdk/client/queries/types.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';

/** What an account has with a validator, or null. */
export async function readPosition(
  client: NodeClient,
  parties: { delegator: string; validator: string },
  height?: bigint,
): Promise<Delegation | null> {
  return (await client.delegations({ ...parties, height }).next()).value ?? null;
}
