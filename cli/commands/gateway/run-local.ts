import { existsSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { homeLayout } from '../../../actors/home-layout.ts';
import type { RelayStatus } from '../../../actors/pocket/api/routes/relays/relay-status.ts';
import { probeRelayRoles } from '../../../actors/pocket/relay/status/probe.ts';
import { loadConfig } from '../../../config/load.ts';
import { type LocalnetStatus, localnetLayout } from '../../../local-network/files.ts';
import { STEP_MS } from '../../../local-network/goal.ts';
import type { Localnet } from '../../../local-network/localnet.ts';
import { withLocalnet } from '../../../local-network/open.ts';
import { listSeats } from '../../../local-network/setup/backends.ts';
import { CodedError } from '../../../runtime/errors.ts';
import { shellWord } from '../../../runtime/formats/shell.ts';
import { maskUrl } from '../../../runtime/formats/url-text.ts';
import { watchInterrupt } from '../../process/signals.ts';
import { SCRIPT } from '../../script.ts';
import { displayPath, print, programName, usageError } from '../../terminal/terminal.ts';

/** Ethereum's ID on Pocket Network. The gateway treats every ID alike, so the URLs may be of any chain. */
const SERVICE = '0021';
/** From the start of the node to its first session, on a busy machine. */
const SESSION_WAIT_MS = 60_000;

/** Runs until it is interrupted. @throws USAGE, PORT_BUSY, NODE_START_FAILED, and as withLocalnet */
export async function runLocalGateway(
  directory: string,
  urls: readonly string[],
  port: number | undefined,
): Promise<void> {
  const layout = localnetLayout(directory);
  if (urls.length === 0 && !existsSync(layout.status)) {
    throw usageError('The first start needs at least one URL, such as http://127.0.0.1:8545.');
  }
  const services = urls.length === 0 ? undefined : { [SERVICE]: urls };
  const options = { validators: 1, fisherman: false, services, localGateway: { port } };
  const { interrupted, detach } = watchInterrupt();
  await withLocalnet(layout, options, { script: SCRIPT, note: print }, async (network) => {
    print(`potoroo: starting a gateway in ${displayPath(layout.directory)}`);
    const roles = await Promise.race([start(network), interrupted]);
    if (roles === 'interrupted') return;
    for (const line of formatIntroduction(network.status, roles)) print(line);
    await interrupted;
  }).finally(detach);
}

/** Resolves once calls are relayed. A backend that is down does not delay that. */
async function start(network: Localnet): Promise<RelayStatus> {
  await network.start();
  const { home, log } = network.status.nodes[0]!;
  for (const untilMs = performance.now() + SESSION_WAIT_MS; performance.now() < untilMs; await sleep(STEP_MS)) {
    const roles = await probeRelayRoles(homeLayout(home), { actors: ['servicer', 'gateway'] });
    const seats = roles.gateway?.readiness?.services[SERVICE]?.servicers ?? {};
    if (roles.servicer?.readiness?.node.ready && Object.keys(seats).length > 0) return roles;
  }
  throw new CodedError('NODE_START_FAILED', `The gateway did not become ready. See ${log}`, { node: 1, log });
}

function formatIntroduction(status: LocalnetStatus, roles: RelayStatus): string[] {
  const { home, config, gatewayAddress } = homeLayout(status.nodes[0]!.home);
  const url = `${readFileSync(gatewayAddress, 'utf8').trim()}/v1/${SERVICE}`;
  const { cache, track_chain } = loadConfig(home).gateway.services[SERVICE] ?? {};
  return [
    ...formatBackends(status, roles),
    ...(cache && !track_chain ? ['tracking   on, because cache needs it'] : []),
    `settings   ${displayPath(config)}`,
    `health     ${programName()} status --home ${shellWord(displayPath(home))}`,
    `Call ${url} or ${url.replace('http', 'ws')}. Press Ctrl-C to stop.`,
  ];
}

function formatBackends({ relays, nodes }: LocalnetStatus, { servicer, gateway }: RelayStatus): string[] {
  const { services } = loadConfig(nodes[0]!.home).servicer;
  return listSeats(relays!, SERVICE).flatMap(({ name, address }) => {
    const backend = services[name];
    if (backend === undefined) return [];
    const isUsed = gateway?.readiness?.services[SERVICE]?.servicers[address] !== undefined;
    const cause = servicer?.readiness?.services[name]?.backend.cause;
    const problem = isUsed ? cause && `(down: ${cause})` : '(excluded by allowed_servicers or denied_servicers)';
    const urls = [backend.url, backend.ws_url].filter(Boolean).map(maskUrl);
    return `backend    ${urls.join(' and ')}${problem ? ` ${problem}` : ''}`;
  });
}
