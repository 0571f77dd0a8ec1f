import { homeLayout } from '../../actors/home-layout.ts';
import { createKey } from '../../actors/pocket/keys/keystore.ts';
import { type DevnetKey, type DevnetRelays, newDevnetKey } from '../../config/devnet.ts';
import type { NodeConfigInput } from '../../config/schema.ts';
import type { LocalRelays } from '../files.ts';

/** The built-in service, which is the network's own HTTP API. */
export const OWN_SERVICE = '0001';
/** The fewest among which a fisherman can find a wrong one. */
const SERVICERS = 3;
/** Not the last of the four default nodes, which the introduction suggests killing. */
const GATEWAY_NODE = 3;

export interface RelayKeys {
  readonly servicers: readonly DevnetKey[];
  readonly application: DevnetKey;
  readonly fisherman: DevnetKey | undefined;
}

export function relayKeys(hasFisherman: boolean): RelayKeys {
  return {
    servicers: Array.from({ length: SERVICERS }, newDevnetKey),
    application: newDevnetKey(),
    fisherman: hasFisherman ? newDevnetKey() : undefined,
  };
}

/** The number of ports that the servicers and the gateway need. */
export const RELAY_PORTS = SERVICERS + 1;

/** Places each servicer in a different validator's node, if there are enough validators. */
export function planRelays(
  { servicers, application, fisherman }: RelayKeys,
  {
    validators,
    ports,
    services,
  }: { validators: number; ports: readonly number[]; services: Readonly<Record<string, string>> },
): LocalRelays {
  const nodeOf = (index: number): number => Math.min(index + 1, validators);
  return {
    services: { [OWN_SERVICE]: '', ...services },
    // Servicers in the same node share a port.
    servicers: servicers.map(({ address }, index) => {
      const node = nodeOf(index);
      return { node, address, port: ports[node - 1]! };
    }),
    gateway: { node: Math.min(GATEWAY_NODE, validators), address: application.address, port: ports[SERVICERS]! },
    ...(fisherman && { fisherman: { node: 1, address: fisherman.address, sampled: [] } }),
  };
}

/** The relay actors of the genesis file. */
export function stakedRelays({ servicers, application, fisherman }: RelayKeys, relays: LocalRelays): DevnetRelays {
  return {
    services: Object.keys(relays.services),
    application: application.publicKey,
    servicers: servicers.map(({ publicKey }, index) => ({
      publicKey,
      serviceUrl: `127.0.0.1:${relays.servicers[index]!.port}`,
    })),
    fisherman: fisherman?.publicKey,
  };
}

/** Writes the keys of the relay roles to the homes of the nodes that run them. */
export async function writeRelayKeys(
  { servicers, application, fisherman }: RelayKeys,
  relays: LocalRelays,
  home: (node: number) => string,
): Promise<void> {
  for (const [index, { seed }] of servicers.entries()) {
    await createKey(homeLayout(home(relays.servicers[index]!.node)).servicerKeys, { seed, unencrypted: true });
  }
  const { gatewayKeys } = homeLayout(home(relays.gateway.node));
  await createKey(gatewayKeys, { seed: application.seed, unencrypted: true });
  if (fisherman === undefined || relays.fisherman === undefined) return;
  await createKey(homeLayout(home(relays.fisherman.node)).fishermanKeys, { seed: fisherman.seed, unencrypted: true });
}

/** The servicer and gateway sections of a node's configuration. */
export function relayConfig(
  { servicers, gateway, services }: LocalRelays,
  node: number,
  rpcUrl: string,
): Required<Pick<NodeConfigInput, 'servicer' | 'gateway'>> {
  const own = servicers.find((one) => one.node === node);
  const backends = Object.entries(services).map(([id, url]) => [id, { url: url || rpcUrl }]);
  return {
    servicer: own ? { enabled: true, port: own.port, services: Object.fromEntries(backends) } : {},
    gateway:
      gateway.node === node ? { enabled: true, port: gateway.port, applications: [{ address: gateway.address }] } : {},
  };
}

/** An example request that a servicer serves and is paid for. */
export function exampleCall({ gateway }: LocalRelays): string {
  return `curl http://127.0.0.1:${gateway.port}/v1/${OWN_SERVICE}/v1/query/height`;
}
