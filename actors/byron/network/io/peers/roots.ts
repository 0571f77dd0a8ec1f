import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import type { Logger } from 'pino';
import type { PeerAddress } from '#actors/byron/peering/address.ts';
import type { LocalRootGroup } from '../../core/governor.ts';
import type { AccessPoint, Topology } from '../../core/topology.ts';

export interface Roots {
  readonly local: readonly LocalRootGroup[];
  readonly public: readonly PeerAddress[];
}

/** Resolves every name in the topology to all its addresses. A name that fails to resolve has none. */
export async function resolveRoots(topology: Topology, log: Logger): Promise<Roots> {
  const addressesOf = async (accessPoints: readonly AccessPoint[]): Promise<PeerAddress[]> =>
    (await Promise.all(accessPoints.map((accessPoint) => resolve(accessPoint, log)))).flat();
  const local = topology.local.map(async (group) => ({ ...group, peers: await addressesOf(group.accessPoints) }));
  return { local: await Promise.all(local), public: await addressesOf(topology.public) };
}

/** Uses the system resolver, which honours the hosts file and caching. */
async function resolve({ address, port }: AccessPoint, log: Logger): Promise<PeerAddress[]> {
  if (isIP(address)) return [{ host: address, port }];
  try {
    const found = await lookup(address, { all: true });
    return found.map(({ address: host }) => ({ host, port }));
  } catch (error) {
    log.warn({ address, reason: (error as Error).message }, 'could not resolve the host name of a peer');
    return [];
  }
}
