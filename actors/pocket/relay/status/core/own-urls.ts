import type { UrlStatus } from '#api/routes/relays/relay-status.ts';
import { readSeries, type Series } from './counters.ts';

/** The URLs of `gateway local`, from the gateway's metrics. Any other gateway has none. */
export function readOwnUrls(metrics: string): UrlStatus[] {
  const infos = readSeries(metrics, 'potoroo_gateway_url_info');
  if (infos.length === 0) return [];
  const byUrl = (name: string): Map<string | undefined, Series> =>
    new Map(readSeries(metrics, `potoroo_gateway_url_${name}`).map((series) => [series.labels.url, series]));
  const [states, heights, shares] = [byUrl('state'), byUrl('height'), byUrl('call_share')];
  const [latencies, errors] = [byUrl('latency_seconds'), byUrl('last_error_timestamp_seconds')];
  return infos.map(({ labels: { url = '', service = '', entry = '', chain, service_chain } }) => {
    const [latency, error] = [latencies.get(url), errors.get(url)];
    return {
      url,
      service,
      entry,
      state: states.get(url)?.labels.state ?? 'checking',
      chain: chain || null,
      service_chain: service_chain || null,
      height: heights.get(url)?.value ?? null,
      latency_ms: latency === undefined ? null : Math.round(latency.value * 1_000),
      share: shares.get(url)?.value ?? null,
      last_error: error?.labels.error ?? null,
      last_error_time: error === undefined ? null : new Date(error.value * 1_000).toISOString(),
    };
  });
}
