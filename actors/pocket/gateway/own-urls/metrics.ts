import type { Registry } from 'prom-client';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';
import { formatChain } from './core/chain-name.ts';
import type { UrlReport, UrlsReport } from './core/url-report.ts';

/** `potoroo status` reads these. `/v1/ready` must not name the URLs, because the gateway's clients can read it. */
export function urlMetrics(registry: Registry) {
  const { collected, counter } = metricFactory(registry, 'potoroo_gateway');
  let report: (() => UrlsReport) | undefined;
  type Sample = { readonly value: number | undefined; readonly labels?: Record<string, string> };
  const define = (name: string, help: string, labels: string[], read: (url: UrlReport, all: UrlsReport) => Sample) =>
    collected(`url_${name}`, help, ['url', ...labels], (gauge) => {
      gauge.reset();
      const all = report?.();
      for (const url of all?.urls ?? []) {
        const { value, labels: own } = read(url, all!);
        if (value !== undefined) gauge.set({ url: url.name, ...own }, value);
      }
    });
  define(
    'info',
    '1 for each URL of `gateway local`, with its entry in servicer.services, its chain, and the chain that is served.',
    ['service', 'entry', 'chain', 'service_chain'],
    ({ entry, chain }, all) => {
      const [own, served] = [chain, all.chain].map((one) => (one === undefined ? '' : formatChain(one)));
      return { value: 1, labels: { service: all.service, entry, chain: own!, service_chain: served! } };
    },
  );
  define('state', "1 for the URL's current state.", ['state'], ({ state }) => ({ value: 1, labels: { state } }));
  define('height', 'The latest height that the URL has reported.', [], ({ height }) => ({
    value: height === undefined ? undefined : Number(height),
  }));
  define('latency_seconds', "Response time in the URL's latest check.", [], ({ latencyMs }) => ({
    value: latencyMs === undefined ? undefined : latencyMs / 1_000,
  }));
  define('call_share', "The URL's share of clients' recent calls, from 0 to 1.", [], ({ share }) => ({ value: share }));
  define('last_error_timestamp_seconds', "Time and code of the URL's last error.", ['error'], ({ lastError }) => ({
    value: lastError && lastError.atMs / 1_000,
    labels: { error: lastError?.code ?? '' },
  }));
  return {
    calls: counter('url_calls', "Clients' calls that were sent to the URL, including retries.", 'url'),
    watch(source: () => UrlsReport): void {
      report = source;
    },
  };
}
