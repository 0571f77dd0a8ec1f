import { existsSync } from 'node:fs';
import { findConflict, type Sample, sampleBlocks } from '#actors/pocket/gateway/own-urls/core/blocks.ts';
import { formatChain, listDistinct, mayBeSame } from '#actors/pocket/gateway/own-urls/core/chain-name.ts';
import { examine, type Finding } from '#actors/pocket/gateway/own-urls/core/check.ts';
import { PROTOCOLS } from '#actors/pocket/gateway/own-urls/core/protocols.ts';
import { nameUrls } from '#actors/pocket/gateway/own-urls/core/url-list.ts';
import { ChainRecord } from '#actors/pocket/gateway/own-urls/io/chain-record.ts';
import { DirectUrlClient, type UrlClient } from '#actors/pocket/gateway/own-urls/io/url-client.ts';
import { type BackendConfig, backendSchema } from '#actors/pocket/relay/backend/config.ts';
import { homeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import type { BackendUrls } from '#local-network/setup/backend-urls.ts';
import { CodedError } from '#runtime/errors.ts';
import { isSameUrl } from '#runtime/formats/url-text.ts';

/** Enough of a hash to tell two blocks apart. Bitcoin's begin with zeros, so its end is shown. */
const SHOWN_DIGITS = 8;

interface Shown extends Finding {
  readonly url: string;
  readonly isSocket: boolean;
  readonly client: UrlClient;
}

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
  const hasOneName = listDistinct(findings.flatMap(({ chain }) => chain ?? [])).length <= 1;
  const samples = hasOneName ? await askBlocks(findings) : [];
  await Promise.all(findings.map(({ client, isSocket }) => isSocket || client.close()));
  const conflicts = samples.flatMap((a) => samples.flatMap((b) => findConflict(a, b) ?? []));
  if (hasOneName && conflicts.length === 0)
    return findings.every(({ isSocket, chain }) => isSocket || chain !== undefined);
  // A URL that has left the known chain is no typing error, and must not keep the gateway from starting after a reboot.
  const urls = findings.map(({ url }) => url);
  const record = new ChainRecord(layout.urlChain, urls);
  const witnesses = samples.filter(({ key }) => record.hasShown(key));
  const fitsRecord = ({ url, chain }: Shown): boolean => {
    const own = samples.find(({ key }) => key === url);
    if (own !== undefined) return witnesses.some((witness) => findConflict(own, witness) === undefined);
    return (
      chain === undefined || record.hasShown(url) || (record.chain !== undefined && mayBeSame(chain, record.chain))
    );
  };
  // A chain ID cannot choose between two chains that share it.
  const isChosen = !hasOneName && config?.gateway.services[service]?.chain_id !== undefined;
  if (isChosen || findings.every(fitsRecord)) return false;
  const names = nameUrls(urls);
  const lines = findings.flatMap(({ url, chain }, i) => {
    if (hasOneName)
      return describeBlock(
        samples.find(({ key }) => key === url),
        conflicts[0]!,
        names[i]!,
      );
    return chain === undefined ? [] : `${names[i]} is on chain ${formatChain(chain) || chain.slice(0, -1)}`;
  });
  const message = `The URLs are not of one chain: ${lines.join(', ')}. Correct the wrong URL. For a second chain, start another gateway with --dir and --port.`;
  throw new CodedError('GATEWAY_CHAINS_DIFFER', message);
}

function askBackend(backend: BackendConfig): Promise<Shown[]> {
  const client = new DirectUrlClient(backend);
  const show = async (url: string, isSocket: boolean): Promise<Shown> => {
    const finding = await (isSocket
      ? client.checkSocket(PROTOCOLS)
      : examine(client.ask, PROTOCOLS, ['name', 'height']));
    return { ...finding, url, isSocket, client };
  };
  return Promise.all([show(backend.url, false), ...(backend.ws_url === '' ? [] : [show(backend.ws_url, true)])]);
}

/** Returns nothing unless there are two URLs to compare. */
async function askBlocks(findings: readonly Shown[]): Promise<Sample[]> {
  const nodes = findings.filter(({ protocol, failure }) => protocol !== undefined && failure === undefined);
  const query = nodes[0]?.protocol?.blocks;
  if (query === undefined || nodes.length < 2) return [];
  return sampleBlocks(
    query,
    {},
    nodes.map(({ url, client, height }) => ({ key: url, ask: client.ask, height })),
  );
}

function describeBlock(sample: Sample | undefined, height: bigint, name: string): string[] {
  const hash = sample?.hashes.get(height);
  return hash === undefined ? [] : [`${name} has block ${height} with hash …${hash.slice(-SHOWN_DIGITS)}`];
}
