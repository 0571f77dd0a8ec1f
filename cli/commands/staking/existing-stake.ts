import type { NodeClient } from '#sdk/node/node-client.ts';
import type { ActorType } from './actor-types.ts';

/**
 * What to tell an operator whose key is staked with another output address; null if it is not, or is unstaking.
 * @param output the hex address that the operator wants
 */
export async function describeForeignStake(
  client: NodeClient,
  name: ActorType['name'],
  address: string,
  output: string,
): Promise<string | null> {
  const actor = await client.actor(name, address);
  if (actor === null || actor.unstakingHeight !== null || actor.outputAddr === output) return null;
  return [
    `${name} ${address} is already staked with the output address ${actor.outputAddr}, not ${output}.`,
    'If that address is not yours, someone else has staked your key. They get its rewards and anything that you add to the stake.',
    `Run \`potoroo ${name} unstake\` with the ${name}'s own key, and stake a new key`,
    '(docs/operate/troubleshooting.md#someone-else-has-staked-your-key)',
  ].join(' ');
}
