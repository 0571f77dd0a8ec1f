import { setTimeout as sleep } from 'node:timers/promises';
import { readSocketPath } from '#actors/pocket/gateway/own-urls/io/chain-record.ts';
import { explainUrlState, needsAttention } from '#actors/pocket/relay/status/core/problems.ts';
import { probeRelayRoles } from '#actors/pocket/relay/status/probe.ts';
import { isRestrictedEntry } from '#actors/pocket/relay/wire/known-methods.ts';
import type { UrlStatus } from '#api/routes/relays/relay-status.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import type { NodeConfig } from '#config/schema.ts';
import { shellWord } from '#runtime/formats/shell.ts';
import { readPublishedUrl } from '../../process/run-files.ts';
import { displayPath, programName } from '../../terminal/terminal.ts';
import { SERVICE } from './local-directory.ts';

/** The first check of a URL that hangs ends well before this. */
const CHECK_WAIT_MS = 15_000;
const POLL_MS = 100;

/** The lines that the command prints once each URL has been checked. Calls are answered before that. */
export async function formatIntroduction(home: HomeLayout, config: NodeConfig): Promise<string[]> {
  const urls = await awaitChecks(home);
  const url = `${readPublishedUrl(home.gatewayAddress)}/v1/${SERVICE}`;
  const { cache, track_chain, allowed_methods = [] } = config.gateway.services[SERVICE] ?? {};
  const lifted = allowed_methods.filter(isRestrictedEntry);
  return [
    ...formatBackends(urls),
    ...(cache && !track_chain ? ['tracking   on, because cache needs it'] : []),
    ...(lifted.length > 0 ? [`allowed    ${lifted.join(', ')}`] : []),
    `settings   ${displayPath(home.config)}`,
    `health     ${programName()} status --home ${shellWord(displayPath(home.home))}`,
    `Call ${url} or ${url.replace('http', 'ws')}${readSocketPath(home.urlChain)}. Press Ctrl-C to stop.`,
  ];
}

async function awaitChecks(home: HomeLayout): Promise<readonly UrlStatus[]> {
  for (const untilMs = performance.now() + CHECK_WAIT_MS; ; await sleep(POLL_MS)) {
    const urls = (await probeRelayRoles(home, { actors: ['gateway'] })).gateway?.urls;
    if (urls?.every(({ state }) => state !== 'checking') || performance.now() > untilMs) return urls ?? [];
  }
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
