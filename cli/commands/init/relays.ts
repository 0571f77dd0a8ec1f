import * as z from 'zod';
import type { Genesis } from '../../../actors/pocket/chain/state/genesis.ts';
import { hasCode } from '../../../runtime/errors.ts';
import type { NodeClient } from '../../client/node-client.ts';

/** The block that activates relays adds this parameter. */
const FIRST_PARAM = 'session_grace';
const paramSchema = z.object({ height: z.int().min(1) });

/** The height at which relays were activated, if the genesis file does not set it. Null if they are not active yet. */
export async function fetchRelaysStartHeight(client: NodeClient, { hasRelays }: Genesis): Promise<number | null> {
  if (hasRelays) return null;
  try {
    return (await client.requestJson('/v1/query/param', { param_name: FIRST_PARAM }, paramSchema)).height;
  } catch (error) {
    // Nodes of earlier releases have no such route.
    if (hasCode(error, 'PARAM_NOT_FOUND') || hasCode(error, 'ROUTE_NOT_FOUND')) return null;
    throw error;
  }
}
