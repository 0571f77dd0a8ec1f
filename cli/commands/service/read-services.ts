import * as z from 'zod';
import { type ServiceJson, serviceJson } from '../../../actors/pocket/chain/state/record-json.ts';
import { serviceSchema } from '../../../actors/pocket/chain/state/record-schema.ts';
import { defaultService, SERVICE_ID } from '../../../actors/pocket/chain/state/service.ts';
import { hasCode } from '../../../runtime/errors.ts';
import { readAllPages } from '../../../sdk/client/queries/paging.ts';
import type { NodeClient } from '../../client/node-client.ts';
import { usageError } from '../../terminal/terminal.ts';

export const ID_HELP = 'service ID: four letters or digits';

/** Not strict, so that a later node may add fields. */
const answerSchema = z.object(serviceSchema.shape);

/** @throws USAGE */
export function parseServiceId(text: string): string {
  if (SERVICE_ID.test(text)) return text;
  throw usageError('a service ID is four letters or digits, such as 0021');
}

/** The service in the state, or null. */
export async function findService(client: NodeClient, id: string, height: number): Promise<ServiceJson | null> {
  try {
    return await client.requestJson('/v1/query/service', { id, height }, answerSchema);
  } catch (error) {
    if (hasCode(error, 'SERVICE_UNKNOWN')) return null;
    throw error;
  }
}

/** The services in the state, and the defaults for every other ID that a servicer serves. Sorted by ID. */
export async function listServices(client: NodeClient, height: number): Promise<ServiceJson[]> {
  const stored = await readAllPages(client, {
    path: '/v1/query/services',
    body: { height },
    field: 'services',
    item: answerSchema,
  });
  const byId = new Map([...(await listServed(client, height)), ...stored].map((service) => [service.id, service]));
  return [...byId.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** The default values for each ID that an active servicer is staked for. */
export async function listServed(client: NodeClient, height: number): Promise<ServiceJson[]> {
  const schema = z.object({ supported_chains: z.array(z.string()) });
  const { supported_chains: ids } = await client.requestJson('/v1/query/supported_chains', { height }, schema);
  return ids.map((id) => serviceJson(defaultService(id)));
}
