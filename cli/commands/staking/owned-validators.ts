import type { Actor } from '#sdk/client/queries/types.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';

/** The validators whose stake returns to this address. */
export async function validatorsOwnedBy(client: NodeClient, output: string, height?: number): Promise<Actor[]> {
  return (await client.actors('validator', { height })).filter(({ outputAddr }) => outputAddr === output);
}
