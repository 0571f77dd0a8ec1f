import type { Connection } from '#api/client/connection.ts';
import { getParam } from '#api/routes/governance/governance.ts';
import { getHeight } from '#api/routes/height.ts';
import { storedSkips, storedUpgradeV2 } from '#chain/activation/activation.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { RELAYS_FROM, SKIP_UPGRADES, UPGRADE_V2 } from '#chain/governance/protocol-state.ts';
import type { NodeConfigInput } from '#config/schema.ts';
import { orNull } from '#runtime/errors.ts';

/** In protocol version 1, only the block that activates relays writes this parameter. */
const FIRST_RELAY_PARAM = 'session_grace';

export type ActivationHeights = Pick<NodeConfigInput, 'relays_from_height' | 'upgrade_v2' | 'skip_upgrades'>;

/** The configuration that a node needs to replay the rule changes that the network has made since its genesis. */
export async function fetchActivationHeights(
  client: Connection,
  { hasRelays, networkId }: Genesis,
): Promise<ActivationHeights> {
  // A node that is behind lacks the parameter of a recent change. At a named height, it says so instead.
  const options = { requiredNetwork: networkId };
  const { height } = await client.call(getHeight, undefined, options);
  const fetchParam = (name: string) =>
    orNull(client.call(getParam, { param_name: name, height }, options), 'PARAM_NOT_FOUND');
  const entry = await fetchParam(UPGRADE_V2);
  const upgrade = entry && storedUpgradeV2(new Map([[UPGRADE_V2, entry.parameter_value]]));
  const skips = await fetchParam(SKIP_UPGRADES);
  const heights: ActivationHeights = {
    ...(upgrade && { upgrade_v2: upgrade }),
    ...(skips && { skip_upgrades: storedSkips(new Map([[SKIP_UPGRADES, skips.parameter_value]])) }),
  };
  if (hasRelays) return heights;
  const relays = await fetchParam(upgrade ? RELAYS_FROM : FIRST_RELAY_PARAM);
  if (relays === null) return heights;
  return { relays_from_height: upgrade ? Number(relays.parameter_value) : relays.height, ...heights };
}
