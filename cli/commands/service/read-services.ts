import { readAllPages } from '#api/client/paging.ts';
import { listSupportedChains } from '#api/routes/actors.ts';
import { getService, listServices } from '#api/routes/relays/services.ts';
import { type ServiceJson, serviceJson } from '#chain/state/record-json.ts';
import { defaultService } from '#chain/state/relays/service.ts';
import { orNull } from '#runtime/errors.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';

export const ID_HELP = 'service ID: four letters or digits';

/** The service in the state, or null. */
export function findService(client: NodeClient, id: string, height?: number): Promise<ServiceJson | null> {
  return orNull(client.call(getService, { id, height }), 'SERVICE_UNKNOWN');
}

/** The services in the state, and the defaults for every other ID that a servicer serves. Sorted by ID. */
export async function readServices(client: NodeClient, height: number): Promise<ServiceJson[]> {
  const stored = await readAllPages(client, listServices, { height }, (page) => page.services);
  const byId = new Map([...(await listServed(client, height)), ...stored].map((service) => [service.id, service]));
  return [...byId.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** The default values for each ID that an active servicer is staked for. */
export async function listServed(client: NodeClient, height: number): Promise<ServiceJson[]> {
  const { supported_chains: ids } = await client.call(listSupportedChains, { height });
  return ids.map((id) => serviceJson(defaultService(id)));
}
