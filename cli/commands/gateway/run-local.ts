import { existsSync, readFileSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { explainUrlState, needsAttention } from '#actors/pocket/relay/status/core/problems.ts';
import { probeRelayRoles } from '#actors/pocket/relay/status/probe.ts';
import { isRestrictedEntry } from '#actors/pocket/relay/wire/restricted-methods.ts';
import type { RelayStatus, UrlStatus } from '#api/routes/relays/relay-status.ts';
import { homeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import { type LocalnetStatus, localnetLayout } from '#local-network/files.ts';
import { STEP_MS } from '#local-network/goal.ts';
import type { Localnet } from '#local-network/localnet.ts';
import { withLocalnet } from '#local-network/open.ts';
import { parseServices } from '#local-network/setup/backend-urls.ts';
import { CodedError } from '#runtime/errors.ts';
import { shellWord } from '#runtime/formats/shell.ts';
import { watchInterrupt } from '../../process/signals.ts';
import { SCRIPT } from '../../script.ts';
import { displayPath, print, programName, usageError } from '../../terminal/terminal.ts';
import { parseAllowedMethods, writeAllowedMethods } from './allowed-methods.ts';
import { checkChains } from './check-chains.ts';

/** Ethereum's ID on Pocket Network. The gateway treats every ID alike, so the URLs may be of any chain. */
const SERVICE = '0021';
/** From the start of the node to its first session, on a busy machine. */
const SESSION_WAIT_MS = 60_000;

export interface LocalFlags {
  readonly dir: string;
  readonly port?: number;
  readonly allowMethods?: string;
}

/** Runs until it is interrupted. @throws USAGE, GATEWAY_CHAINS_DIFFER, PORT_BUSY, NODE_START_FAILED, and as withLocalnet */
export async function runLocalGateway(urls: readonly string[], { dir, port, allowMethods }: LocalFlags): Promise<void> {
  const layout = localnetLayout(dir);
  const allowed = allowMethods === undefined ? undefined : parseAllowedMethods(allowMethods);
  if (urls.length === 0 && !existsSync(layout.status)) {
    throw usageError('The first start needs at least one URL, such as http://127.0.0.1:8545.');
  }
  const services = urls.length === 0 ? undefined : { [SERVICE]: urls };
  const options = { validators: 1, fisherman: false, services, localGateway: { port } };
  const isOneChain = await checkChains(layout.home(1), SERVICE, parseServices(services)[SERVICE]);
  const { interrupted, detach } = watchInterrupt();
  await withLocalnet(layout, options, { script: SCRIPT, note: print }, async (network) => {
    print(`potoroo: starting a gateway in ${displayPath(layout.directory)}`);
    if (allowed !== undefined) writeAllowedMethods(layout.home(1), SERVICE, allowed);
    // The gateway stores the chain again, so a start can move all URLs to another.
    if (isOneChain) rmSync(homeLayout(layout.home(1)).urlChain, { force: true });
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
    const cause = roles.gateway?.readiness?.services[SERVICE]?.cause;
    const hasSession = cause === '' || cause === 'NO_USABLE_SERVICER';
    const isChecked = roles.gateway?.urls?.every(({ state }) => state !== 'checking');
    if (roles.servicer?.readiness?.node.ready && hasSession && isChecked) return roles;
  }
  throw new CodedError('NODE_START_FAILED', `The gateway did not become ready. See ${log}`, { node: 1, log });
}

function formatIntroduction(status: LocalnetStatus, roles: RelayStatus): string[] {
  const { home, config, gatewayAddress } = homeLayout(status.nodes[0]!.home);
  const url = `${readFileSync(gatewayAddress, 'utf8').trim()}/v1/${SERVICE}`;
  const { cache, track_chain, allowed_methods = [] } = loadConfig(home).gateway.services[SERVICE] ?? {};
  const lifted = allowed_methods.filter(isRestrictedEntry);
  return [
    ...formatBackends(roles.gateway!.urls!),
    ...(cache && !track_chain ? ['tracking   on, because cache needs it'] : []),
    ...(lifted.length > 0 ? [`allowed    ${lifted.join(', ')}`] : []),
    `settings   ${displayPath(config)}`,
    `health     ${programName()} status --home ${shellWord(displayPath(home))}`,
    `Call ${url} or ${url.replace('http', 'ws')}. Press Ctrl-C to stop.`,
  ];
}

function formatBackends(urls: readonly UrlStatus[]): string[] {
  const describe = (one: UrlStatus): string => {
    if (one.state === 'excluded') return `${one.url} (excluded by allowed_servicers or denied_servicers)`;
    return needsAttention(one) ? `${one.url} (${one.state}: ${explainUrlState(one, urls)})` : one.url;
  };
  const entries = [...new Set(urls.map(({ entry }) => entry))];
  const backends = entries.map((name) => urls.filter(({ entry }) => entry === name));
  return backends.map((own) => `backend    ${own.map(describe).join(' and ')}`);
}
