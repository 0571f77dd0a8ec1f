import type { Gauge, Registry } from 'prom-client';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';
import { accountMetrics } from './accounts/metrics.ts';
import type { ReadinessReport } from './core/readiness-report.ts';
import { STATES } from './core/reputation.ts';
import { urlMetrics } from './own-urls/metrics.ts';
import type { StakeForecast } from './stake-forecast.ts';

export function gatewayMetrics(registry: Registry) {
  const { collected, counter, gauge, histogram, observed } = metricFactory(registry, 'potoroo_gateway');
  let countFilters = (): number => 0;
  let transport = { bufferedBytes: 0 };
  observed(
    'buffered_bytes',
    'Bytes in transit to and from servicers. They count towards gateway.max_buffered_bytes.',
    () => transport.bufferedBytes,
  );
  observed('filters', 'Ethereum filters that clients have installed.', () => countFilters());
  let stakes: Pick<StakeForecast, 'outlooks'> = { outlooks: [] };
  collected(
    'application_spendable_upokt',
    'uPOKT that each application can spend before it begins to unstake.',
    ['application'],
    (gauge) => {
      gauge.reset();
      for (const { application, spendable } of stakes.outlooks) gauge.set({ application }, Number(spendable));
    },
  );
  collected(
    'application_low_stake',
    '1 for each application whose stake lasts less than 7 days, or is below a fifth of the minimum.',
    ['application'],
    (gauge) => {
      gauge.reset();
      for (const { application, isLow } of stakes.outlooks) if (isLow) gauge.set({ application }, 1);
    },
  );
  return {
    watchStakes(forecast: StakeForecast): void {
      stakes = forecast;
    },
    watchFilters(count: () => number): void {
      countFilters = count;
    },
    watchTransport(watched: { readonly bufferedBytes: number }): void {
      transport = watched;
    },
    watchAccounts: accountMetrics(registry),
    watchReadiness: readinessGauges(registry),
    urls: urlMetrics(registry),
    requests: counter('requests', 'Client requests, by service and response status.', 'service', 'status'),
    duration: histogram(
      'request_duration_seconds',
      'Duration of client requests including retries, by service.',
      [0.002, 0.01, 0.05, 0.2, 1, 5, 30],
      'service',
    ),
    failures: counter('failed_tries', 'Failed attempts to relay a request to a servicer, by reason.', 'reason'),
    errors: counter('errors', 'Client requests that ended with an error of the gateway itself, by error code.', 'code'),
    units: counter(
      'compute_units',
      'Compute units of the relays that servicers answered, by service. Retries, hedges, probes, filters, WebSockets and streams are included.',
      'service',
    ),
    probes: counter(
      'probes',
      'Paid probes, by service and check: height, archival, chain_id, audit or trial.',
      'service',
      'check',
    ),
    cacheRequests: counter(
      'cache_requests',
      'Requests by service and relay-cache header: hit, coalesced, miss, partial or bypass.',
      'service',
      'status',
    ),
    cacheConflicts: counter(
      'cache_conflicts',
      'Answers about final blocks that contradicted the cached answer, by service.',
      'service',
    ),
    cacheBytes: gauge('cache_bytes', 'Memory of the cached answers.'),
    logSplits: counter(
      'log_splits',
      "Clients' eth_getLogs calls that were fetched in parts, by result: complete or abandoned.",
      'result',
    ),
    fallbacks: counter(
      'fallbacks',
      'Requests sent to a fallback URL, by service and result: answered or failed.',
      'service',
      'result',
    ),
    localRateChecks: counter(
      'local_rate_checks',
      'Rate limit checks that this gateway made by itself because Valkey was unavailable.',
    ),
    hedges: counter(
      'hedges',
      'Reads that were also sent to a second servicer, by service and by whether that one won or lost.',
      'service',
      'result',
    ),
    sockets: gauge('websockets', 'Open WebSockets of clients.'),
    socketMessages: counter(
      'websocket_messages',
      'Messages from WebSocket clients, by kind: managed (subscribe and unsubscribe), stateless or tunnel.',
      'kind',
    ),
    subscriptions: gauge('subscriptions', 'Active Ethereum subscriptions.'),
    subscriptionEvents: counter('subscription_events', 'Events delivered to Ethereum subscriptions.'),
    subscriptionMoves: counter(
      'subscription_moves',
      'Times that subscriptions moved to another backend socket, by cause: session, failure or silence.',
      'cause',
    ),
  };
}
export type GatewayMetrics = ReturnType<typeof gatewayMetrics>;

/** Returns the function that connects the gauges to their source. */
function readinessGauges(registry: Registry): (source: () => Promise<ReadinessReport>) => void {
  const { collected } = metricFactory(registry, 'potoroo_gateway');
  let report: (() => Promise<ReadinessReport>) | undefined;
  const define = (
    name: string,
    help: string,
    labelNames: string[],
    fill: (gauge: Gauge, report: ReadinessReport) => void,
  ): Gauge =>
    collected(name, help, labelNames, async (gauge) => {
      const current = await report?.();
      gauge.reset();
      if (current !== undefined) fill(gauge, current);
    });
  define(
    'service_ready',
    '1 if a servicer or a fallback URL can serve the service.',
    ['service'],
    (gauge, { services }) => {
      for (const [service, { ready }] of Object.entries(services)) gauge.set({ service }, Number(ready));
    },
  );
  define(
    'servicers',
    'Servicers in the current session, by service and state: healthy, slow, failing, behind, ahead or wrong_chain.',
    ['service', 'state'],
    (gauge, { services }) => {
      for (const [service, { servicers }] of Object.entries(services)) {
        const states = Object.values(servicers).map(({ state }) => state);
        for (const state of STATES) gauge.set({ service, state }, states.filter((one) => one === state).length);
      }
    },
  );
  define(
    'applications',
    'Configured applications, by state: unknown, staked, unstaked, not_delegated, paused or unstaking.',
    ['state'],
    (gauge, { applications }) => {
      for (const [state, count] of Object.entries(applications)) gauge.set({ state }, count);
    },
  );
  return (source) => {
    report = source;
  };
}
