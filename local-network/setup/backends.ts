import { type LocalServicers, writeLocalServicers } from '#actors/pocket/gateway/io/local-servicers.ts';
import { writeConfig } from '#config/home.ts';
import { homeLayout } from '#config/home-layout.ts';
import type { NodeConfigInput } from '#config/schema.ts';
import { isSameUrl, maskUrl } from '#runtime/formats/url-text.ts';
import type { LocalnetStatus, LocalRelays } from '../files.ts';
import type { BackendUrls, ServiceBackends } from './backend-urls.ts';
import { readWrittenConfig } from './written-config.ts';

type ServiceEntry<Role extends 'servicer' | 'gateway'> = NonNullable<
  NonNullable<NodeConfigInput[Role]>['services']
>[string];
type Backend = ServiceEntry<'servicer'>;

/** These describe one URL, and may hold its credentials, so a URL that replaces it does not inherit them. */
const URL_SETTINGS: readonly string[] = ['ws_url', 'headers', 'ca_file', 'health_check'];

interface Assignment {
  /** True while the network is being created. */
  readonly isNew: boolean;
  /** Reports a setting that changes with the URLs. */
  readonly note?: ((text: string) => void) | undefined;
}

/** The servicers, each with its name in `servicer.services`. The first one of a node has the service's own entry. */
export function listSeats(
  { servicers }: LocalRelays,
  service: string,
): { node: number; address: string; name: string }[] {
  return servicers.map(({ node, address }, index) => {
    const isFirst = servicers[index - 1]?.node !== node;
    return { node, address, name: isFirst ? service : `${service}/${address}` };
  });
}

/** A stored network cannot get more servicers. The last URLs stay, because releases up to 0.8.0 used only the last. */
export function fitToServicers(
  services: ServiceBackends,
  relays: LocalRelays | undefined,
  note: Assignment['note'],
): ServiceBackends {
  if (relays === undefined) return services;
  const count = relays.servicers.length;
  const entries = Object.entries(services).map(([service, backends]) => {
    for (const { url } of backends.slice(0, -count)) {
      note?.(
        `service ${service}: ${maskUrl(url)} is not used, because the network has only ${count} servicers. For more, use another --dir`,
      );
    }
    return [service, backends.slice(-count)] as const;
  });
  return Object.fromEntries(entries);
}

/** Gives the n-th backend of each service to the n-th servicer. Services that are not given keep theirs. */
export function assignBackends(status: LocalnetStatus, services: ServiceBackends, assignment: Assignment): void {
  const { relays, nodes, local_gateway } = status;
  if (relays === undefined) return;
  const spare: LocalServicers['spare'] = {};
  for (const service of Object.keys(relays.services)) {
    const backends = services[service];
    const servicers = readServicers(status, service);
    const formerCount = servicers.former.length;
    const count = backends?.length ?? formerCount;
    if (backends !== undefined) configureServicers(status, service, servicers, backends, assignment);
    // The built-in service's backends are the nodes themselves.
    if (relays.services[service] === '') continue;
    configureGateway(status, service, { formerCount, count }, assignment);
    spare[service] = findSpareServicers(status, count);
  }
  const own = { service: Object.keys(relays.services)[0]!, servicers: relays.servicers.map(({ address }) => address) };
  const { localServicers } = homeLayout(nodes[relays.gateway.node - 1]!.home);
  writeLocalServicers(localServicers, local_gateway ? { version: 1, spare: {}, own } : { version: 1, spare });
}

function find<T extends Backend>(list: readonly (T | undefined)[], { url }: Backend): T | undefined {
  return list.find((one) => one !== undefined && isSameUrl(one.url, url));
}

interface StoredServicers {
  /** By node. */
  readonly configs: ReadonlyMap<number, NodeConfigInput>;
  /** The backend of each servicer, and the same without repeated URLs. */
  readonly stored: readonly (Backend | undefined)[];
  readonly former: readonly Backend[];
}

function readServicers({ nodes, relays }: LocalnetStatus, service: string): StoredServicers {
  const seats = listSeats(relays!, service);
  const numbers = new Set(seats.map(({ node }) => node));
  const configs = new Map([...numbers].map((node) => [node, readWrittenConfig(nodes[node - 1]!.home)]));
  const stored = seats.map(({ node, name }) => configs.get(node)!.servicer!.services![name]);
  const former = stored.filter((one): one is Backend => one !== undefined && find(stored, one) === one);
  return { configs, stored, former };
}

/** Settings follow their URL to its new servicer. */
function configureServicers(
  { nodes, relays }: LocalnetStatus,
  service: string,
  { configs, stored, former }: StoredServicers,
  backends: readonly BackendUrls[],
  { note }: Assignment,
): void {
  const seats = listSeats(relays!, service);
  const entriesOf = (node: number) => configs.get(node)!.servicer!.services!;
  const removed = former.filter((one) => !find(backends, one));
  const added = backends.filter((one) => !find(former, one));
  for (const [index, { node, name }] of seats.entries()) {
    if (index >= backends.length && name !== service) {
      delete entriesOf(node)[name];
      continue;
    }
    const backend = backends[index] ?? backends[0]!;
    const replaced = removed[added.indexOf(backend)];
    // Nodes that share a URL each keep their own settings.
    const candidates = [stored[index], ...former];
    const kept = find(candidates, backend) ?? (replaced && withoutUrlSettings(find(candidates, replaced)!));
    entriesOf(node)[name] = { ...kept, ...backend };
  }
  for (const [node, config] of configs) writeConfig(homeLayout(nodes[node - 1]!.home), config);
  for (const [index, backend] of removed.entries()) {
    const lost = Object.keys(backend).filter((key) =>
      index < added.length ? URL_SETTINGS.includes(key) : key !== 'url',
    );
    note?.(
      `service ${service}: removed ${maskUrl(backend.url)}${lost.length > 0 ? ` and its ${lost.join(', ')}` : ''}`,
    );
  }
}

function withoutUrlSettings(backend: Backend): Partial<Backend> {
  return Object.fromEntries(Object.entries(backend).filter(([key]) => !URL_SETTINGS.includes(key)));
}

function configureGateway(
  status: LocalnetStatus,
  service: string,
  { formerCount, count }: { formerCount: number; count: number },
  { isNew, note }: Assignment,
): void {
  const { home } = status.nodes[status.relays!.gateway.node - 1]!;
  const config = readWrittenConfig(home);
  const { denied_servicers = [], ...kept } = config.gateway?.services?.[service] ?? {};
  // Release 0.9.0 listed the spare servicers here.
  const formerSpares = findSpareServicers(status, formerCount);
  const denied = denied_servicers.filter((address) => !formerSpares.includes(address));
  const settings: ServiceEntry<'gateway'> = { ...kept, ...(denied.length > 0 && { denied_servicers: denied }) };
  // One node is consistent by itself, and may be a development node whose chain goes back.
  if (count === 1 && (isNew || formerCount !== 1)) settings.track_chain ??= false;
  else if (count > 1 && formerCount === 1 && settings.track_chain === false) delete settings.track_chain;
  if (!isNew && !settings.cache && settings.track_chain !== kept.track_chain) {
    note?.(
      `service ${service}: track_chain is now ${count === 1 ? 'off, for one backend' : 'on, for several backends'}`,
    );
  }
  const services = { ...config.gateway?.services, [service]: settings };
  writeConfig(homeLayout(home), { ...config, gateway: { ...config.gateway, services } });
}

/**
 * The servicers that the gateway must not use: a backend with two servicers would have two votes in the chain tracker.
 * The servicers of an ordinary local network share a single backend, so that any of their nodes can be killed.
 */
function findSpareServicers({ relays, local_gateway }: LocalnetStatus, backends: number): string[] {
  return backends === 1 && !local_gateway ? [] : relays!.servicers.slice(backends).map(({ address }) => address);
}
