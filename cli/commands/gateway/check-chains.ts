import { existsSync } from 'node:fs';
import { type Chain, formatChain, PROTOCOLS } from '#actors/pocket/gateway/own-urls/core/protocols.ts';
import { nameUrls } from '#actors/pocket/gateway/own-urls/core/url-list.ts';
import { ChainRecord } from '#actors/pocket/gateway/own-urls/io/chain-record.ts';
import { checkUrl } from '#actors/pocket/gateway/own-urls/io/check-url.ts';
import { BackendClient } from '#actors/pocket/relay/backend/backend-client.ts';
import { type BackendConfig, backendSchema } from '#actors/pocket/relay/backend/config.ts';
import { homeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import type { BackendUrls } from '#local-network/setup/backend-urls.ts';
import { CodedError } from '#runtime/errors.ts';
import { isSameUrl } from '#runtime/formats/url-text.ts';

/**
 * Asks each URL for its chain, before the list replaces that of the last start. Returns true if all backends have
 * shown one and the same chain, which then replaces the stored one.
 * @param given undefined for the URLs of the last start
 * @throws GATEWAY_CHAINS_DIFFER, and as loadConfig
 */
export async function checkChains(
  home: string,
  service: string,
  given: readonly BackendUrls[] | undefined,
): Promise<boolean> {
  const layout = homeLayout(home);
  const config = existsSync(layout.config) ? loadConfig(home) : undefined;
  const entries = Object.entries(config?.servicer.services ?? {});
  const stored = entries.filter(([name]) => name.startsWith(service)).map(([, backend]) => backend);
  // A URL keeps its headers and certificate authorities.
  const withSettings = (urls: BackendUrls) => ({ ...stored.find(({ url }) => isSameUrl(url, urls.url)), ...urls });
  const backends = given?.map((urls) => backendSchema.parse(withSettings(urls))) ?? stored;
  const findings = (await Promise.all(backends.map(askBackend))).flat();
  const chains = new Set(findings.flatMap(({ chain }) => chain ?? []));
  if (chains.size <= 1) return findings.every(({ isSocket, chain }) => isSocket || chain !== undefined);
  // A URL that has left the known chain is no typing error, and must not keep the gateway from starting after a reboot.
  const urls = findings.map(({ url }) => url);
  const record = new ChainRecord(layout.urlChain, urls);
  const isKnownList = findings.every(
    ({ url, chain }) => chain === undefined || chain === record.chain || record.hasShown(url),
  );
  if (isKnownList || config?.gateway.services[service]?.chain_id !== undefined) return false;
  const names = nameUrls(urls);
  const lines = findings.flatMap(({ chain }, i) =>
    chain === undefined ? [] : `${names[i]} is on chain ${formatChain(chain)}`,
  );
  const message = `The URLs are not of one chain: ${lines.join(', ')}. Correct the wrong URL. For a second chain, start another gateway with --dir and --port.`;
  throw new CodedError('GATEWAY_CHAINS_DIFFER', message);
}

async function askBackend(
  backend: BackendConfig,
): Promise<{ url: string; isSocket: boolean; chain: Chain | undefined }[]> {
  const client = new BackendClient(backend);
  const ask = async (url: string, isSocket: boolean) => ({
    url,
    isSocket,
    chain: (await checkUrl(client, isSocket, PROTOCOLS)).chain,
  });
  const findings = await Promise.all([
    ask(backend.url, false),
    ...(backend.ws_url === '' ? [] : [ask(backend.ws_url, true)]),
  ]);
  await client.close();
  return findings;
}
