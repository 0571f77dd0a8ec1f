import * as z from 'zod';
import type { Genesis } from '../../../actors/pocket/chain/state/genesis.ts';
import { hasCode } from '../../../runtime/errors.ts';
import type { NodeClient } from '../../client/node-client.ts';

/** The network gets this parameter with the block that begins its relays. */
const FIRST_PARAM = 'session_grace';
const paramSchema = z.object({ height: z.int().min(1) });

/** First height with relays of a network whose genesis file does not say it; null where there are none yet. */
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
