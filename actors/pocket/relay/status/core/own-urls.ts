import type { UrlStatus } from '../../../api/routes/relays/relay-status.ts';
import { readSeries } from './counters.ts';

/** The URLs of `gateway local`, from the gateway's metrics. Any other gateway has none. */
export function readOwnUrls(metrics: string): UrlStatus[] {
  const read = (name: string) => readSeries(metrics, `potoroo_gateway_url_${name}`);
  return read('info').map(({ labels: { url = '', service = '', entry = '', chain, service_chain } }) => {
    const find = (name: string) => read(name).find(({ labels }) => labels.url === url);
    const [latency, error] = [find('latency_seconds'), find('last_error_timestamp_seconds')];
    return {
      url,
      service,
      entry,
      state: find('state')?.labels.state ?? 'checking',
      chain: chain || null,
      service_chain: service_chain || null,
      height: find('height')?.value ?? null,
      latency_ms: latency === undefined ? null : Math.round(latency.value * 1_000),
      share: find('call_share')?.value ?? null,
      last_error: error?.labels.error ?? null,
      last_error_time: error === undefined ? null : new Date(error.value * 1_000).toISOString(),
    };
  });
}
