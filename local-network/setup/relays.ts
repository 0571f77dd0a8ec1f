import { type DevnetKey, type DevnetRelays, newDevnetKey } from '#config/devnet.ts';
import { homeLayout } from '#config/home-layout.ts';
import type { NodeConfigInput } from '#config/schema.ts';
import { createKey } from '#keys/keystore.ts';
import type { LocalRelays } from '../files.ts';

/** The built-in service, which is the network's own HTTP API. */
export const OWN_SERVICE = '0001';
/** The fewest among which a fisherman can find a wrong one. */
const MIN_SERVICERS = 3;
/** Not the last of the four default nodes, which the introduction suggests killing. */
const GATEWAY_NODE = 3;

export interface RelayKeys {
  readonly servicers: readonly DevnetKey[];
  readonly application: DevnetKey;
  readonly fisherman: DevnetKey | undefined;
}

export function relayKeys(backends: number, hasFisherman: boolean): RelayKeys {
  return {
    servicers: Array.from({ length: Math.max(MIN_SERVICERS, backends) }, newDevnetKey),
    application: newDevnetKey(),
    fisherman: hasFisherman ? newDevnetKey() : undefined,
  };
}

/**
 * Places each servicer in a different validator's node, if there are enough validators.
 * `ports` has one for each node with a servicer, and then the gateway's.
 */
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
    services,
    // Servicers in the same node share a port.
    servicers: servicers.map(({ address }, index) => {
      const node = nodeOf(index);
      return { node, address, port: ports[node - 1]! };
    }),
    gateway: { node: Math.min(GATEWAY_NODE, validators), address: application.address, port: ports.at(-1)! },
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

/** The servicer and gateway sections of a node. Of the `kept` settings, only ports and the node's own URL change. */
export function relayConfig(
  { servicers, gateway, services }: LocalRelays,
  node: number,
  rpcUrl: string,
  kept: Pick<NodeConfigInput, 'servicer' | 'gateway'>,
): Required<Pick<NodeConfigInput, 'servicer' | 'gateway'>> {
  const own = servicers.find((one) => one.node === node);
  const backends = { ...kept.servicer?.services };
  for (const [id, url] of Object.entries(services)) {
    backends[id] = url === '' ? { ...backends[id], url: rpcUrl } : (backends[id] ?? { url });
  }
  const applications = kept.gateway?.applications ?? [{ address: gateway.address }];
  return {
    servicer: { ...kept.servicer, ...(own && { enabled: true, port: own.port, services: backends }) },
    gateway: { ...kept.gateway, ...(gateway.node === node && { enabled: true, port: gateway.port, applications }) },
  };
}

/** An example request that a servicer serves and is paid for. */
export function exampleCall({ gateway }: LocalRelays): string {
  return `curl http://127.0.0.1:${gateway.port}/v1/${OWN_SERVICE}/v1/query/height`;
}
