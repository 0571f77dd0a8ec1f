import * as z from 'zod';
import type { Genesis } from '../../../actors/pocket/chain/genesis/genesis.ts';
import { storedSkips, storedUpgradeV2 } from '../../../actors/pocket/chain/governance/activation.ts';
import { RELAYS_FROM, SKIP_UPGRADES, UPGRADE_V2 } from '../../../actors/pocket/chain/governance/protocol-state.ts';
import type { NodeConfigInput } from '../../../config/schema.ts';
import { hasCode } from '../../../runtime/errors.ts';
import type { NodeClient } from '../../client/node-client.ts';

/** In protocol version 1, only the block that activates relays writes this parameter. */
const FIRST_RELAY_PARAM = 'session_grace';
const paramSchema = z.object({ parameter_value: z.string(), height: z.int() });

export type ActivationHeights = Pick<NodeConfigInput, 'relays_from_height' | 'upgrade_v2' | 'skip_upgrades'>;

/** The configuration that a node needs to replay the rule changes that the network has made since its genesis. */
export async function fetchActivationHeights(client: NodeClient, { hasRelays }: Genesis): Promise<ActivationHeights> {
  const entry = await fetchParam(client, UPGRADE_V2);
  const upgrade = entry && storedUpgradeV2(new Map([[UPGRADE_V2, entry.parameter_value]]));
  const skips = await fetchParam(client, SKIP_UPGRADES);
  const heights: ActivationHeights = {
    ...(upgrade && { upgrade_v2: upgrade }),
    ...(skips && { skip_upgrades: storedSkips(new Map([[SKIP_UPGRADES, skips.parameter_value]])) }),
  };
  if (hasRelays) return heights;
  const relays = await fetchParam(client, upgrade ? RELAYS_FROM : FIRST_RELAY_PARAM);
  if (relays === null) return heights;
  return { relays_from_height: upgrade ? Number(relays.parameter_value) : relays.height, ...heights };
}

async function fetchParam(client: NodeClient, name: string): Promise<z.infer<typeof paramSchema> | null> {
  try {
    return await client.requestJson('/v1/query/param', { param_name: name }, paramSchema);
  } catch (error) {
    // Nodes of earlier releases have no such route.
    if (hasCode(error, 'PARAM_NOT_FOUND') || hasCode(error, 'ROUTE_NOT_FOUND')) return null;
    throw error;
  }
}
