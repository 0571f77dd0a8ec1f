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

/** The servicers that can take the URLs of a service, and the homes whose configuration names those. */
export interface Placement {
  readonly servicers: readonly { readonly node: number; readonly address: string }[];
  readonly gatewayNode: number;
  /** True if all servicers serve a single URL, so that any of their nodes can be killed. */
  readonly sharesSingleUrl: boolean;
  home(node: number): string;
}

/** The servicers, each with its name in `servicer.services`. The first one of a node has the service's own entry. */
export function listSeats(
  { servicers }: Pick<Placement, 'servicers'>,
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
  const { relays, nodes } = status;
  if (relays === undefined) return;
  const home = (node: number): string => nodes[node - 1]!.home;
  const placement = { servicers: relays.servicers, gatewayNode: relays.gateway.node, sharesSingleUrl: true, home };
  const spare: LocalServicers['spare'] = {};
  for (const [service, firstUrl] of Object.entries(relays.services)) {
    // The built-in service's backends are the nodes themselves.
    if (firstUrl !== '') spare[service] = assignService(placement, service, services[service], assignment);
  }
  writeLocalServicers(homeLayout(home(placement.gatewayNode)).localServicers, { version: 1, spare });
}

/** Does the same for one service, and returns the spare servicers. @param backends undefined keeps the stored ones */
export function assignService(
  placement: Placement,
  service: string,
  backends: readonly BackendUrls[] | undefined,
  assignment: Assignment,
): string[] {
  const servicers = readServicers(placement, service);
  const formerCount = servicers.former.length;
  const count = backends?.length ?? formerCount;
  if (backends !== undefined) configureServicers(placement, service, servicers, backends, assignment);
  configureGateway(placement, service, { formerCount, count }, assignment);
  return findSpareServicers(placement, count);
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

function readServicers(placement: Placement, service: string): StoredServicers {
  const seats = listSeats(placement, service);
  const numbers = new Set(seats.map(({ node }) => node));
  const configs = new Map([...numbers].map((node) => [node, readWrittenConfig(placement.home(node))]));
  const stored = seats.map(({ node, name }) => configs.get(node)!.servicer!.services![name]);
  const former = stored.filter((one): one is Backend => one !== undefined && find(stored, one) === one);
  return { configs, stored, former };
}

/** Settings follow their URL to its new servicer. */
function configureServicers(
  placement: Placement,
  service: string,
  { configs, stored, former }: StoredServicers,
  backends: readonly BackendUrls[],
  { note }: Assignment,
): void {
  const seats = listSeats(placement, service);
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
  for (const [node, config] of configs) writeConfig(homeLayout(placement.home(node)), config);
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
  placement: Placement,
  service: string,
  { formerCount, count }: { formerCount: number; count: number },
  { isNew, note }: Assignment,
): void {
  const home = placement.home(placement.gatewayNode);
  const config = readWrittenConfig(home);
  const { denied_servicers = [], ...kept } = config.gateway?.services?.[service] ?? {};
  // Release 0.9.0 listed the spare servicers here.
  const formerSpares = findSpareServicers(placement, formerCount);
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

/** The servicers that the gateway must not use: a backend with two servicers would have two votes in the chain tracker. */
function findSpareServicers({ servicers, sharesSingleUrl }: Placement, backends: number): string[] {
  return backends === 1 && sharesSingleUrl ? [] : servicers.slice(backends).map(({ address }) => address);
}
