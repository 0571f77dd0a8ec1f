import { Counter, Gauge, Histogram, type Registry } from 'prom-client';
import { accountMetrics } from './accounts/metrics.ts';
import type { ReadinessReport } from './core/readiness-report.ts';
import { STATES } from './core/reputation.ts';

export function gatewayMetrics(registry: Registry) {
  const registers = [registry];
  let countFilters = (): number => 0;
  let transport = { bufferedBytes: 0 };
  new Gauge({
    name: 'potoroo_gateway_buffered_bytes',
    help: 'Bytes in transit to and from servicers. They count towards gateway.max_buffered_bytes.',
    registers,
    collect() {
      this.set(transport.bufferedBytes);
    },
  });
  new Gauge({
    name: 'potoroo_gateway_filters',
    help: 'Ethereum filters that clients have installed.',
    registers,
    collect() {
      this.set(countFilters());
    },
  });
  return {
    watchFilters(count: () => number): void {
      countFilters = count;
    },
    watchTransport(watched: { readonly bufferedBytes: number }): void {
      transport = watched;
    },
    watchAccounts: accountMetrics(registry),
    watchReadiness: readinessGauges(registry),
    requests: new Counter({
      name: 'potoroo_gateway_requests_total',
      help: 'Client requests, by service and response status.',
      labelNames: ['service', 'status'] as const,
      registers,
    }),
    duration: new Histogram({
      name: 'potoroo_gateway_request_duration_seconds',
      help: 'Duration of client requests including retries, by service.',
      labelNames: ['service'] as const,
      buckets: [0.002, 0.01, 0.05, 0.2, 1, 5, 30],
      registers,
    }),
    failures: new Counter({
      name: 'potoroo_gateway_failed_tries_total',
      help: 'Failed attempts to relay a request to a servicer, by reason.',
      labelNames: ['reason'] as const,
      registers,
    }),
    errors: new Counter({
      name: 'potoroo_gateway_errors_total',
      help: 'Client requests that ended with an error of the gateway itself, by error code.',
      labelNames: ['code'] as const,
      registers,
    }),
    units: new Counter({
      name: 'potoroo_gateway_compute_units_total',
      help: 'Compute units of the relays that servicers answered, by service. Retries, hedges, probes, filters, WebSockets and streams are included.',
      labelNames: ['service'] as const,
      registers,
    }),
    probes: new Counter({
      name: 'potoroo_gateway_probes_total',
      help: 'Paid probes, by service and check: height, archival, chain_id or audit.',
      labelNames: ['service', 'check'] as const,
      registers,
    }),
    cacheRequests: new Counter({
      name: 'potoroo_gateway_cache_requests_total',
      help: 'Requests by service and relay-cache header: hit, coalesced, miss, partial or bypass.',
      labelNames: ['service', 'status'] as const,
      registers,
    }),
    cacheConflicts: new Counter({
      name: 'potoroo_gateway_cache_conflicts_total',
      help: 'Answers about final blocks that contradicted the cached answer, by service.',
      labelNames: ['service'] as const,
      registers,
    }),
    cacheBytes: new Gauge({ name: 'potoroo_gateway_cache_bytes', help: 'Memory of the cached answers.', registers }),
    logSplits: new Counter({
      name: 'potoroo_gateway_log_splits_total',
      help: "Clients' eth_getLogs calls that were fetched in parts, by result: complete or abandoned.",
      labelNames: ['result'] as const,
      registers,
    }),
    fallbacks: new Counter({
      name: 'potoroo_gateway_fallbacks_total',
      help: 'Requests sent to a fallback URL, by service and result: answered or failed.',
      labelNames: ['service', 'result'] as const,
      registers,
    }),
    localRateChecks: new Counter({
      name: 'potoroo_gateway_local_rate_checks_total',
      help: 'Rate limit checks that this gateway made by itself because Valkey was unavailable.',
      registers,
    }),
    hedges: new Counter({
      name: 'potoroo_gateway_hedges_total',
      help: 'Reads that were also sent to a second servicer, by service and by whether that one won or lost.',
      labelNames: ['service', 'result'] as const,
      registers,
    }),
    sockets: new Gauge({ name: 'potoroo_gateway_websockets', help: 'Open WebSockets of clients.', registers }),
    socketMessages: new Counter({
      name: 'potoroo_gateway_websocket_messages_total',
      help: 'Messages from WebSocket clients, by kind: managed (subscribe and unsubscribe), stateless or tunnel.',
      labelNames: ['kind'] as const,
      registers,
    }),
    subscriptions: new Gauge({
      name: 'potoroo_gateway_subscriptions',
      help: 'Active Ethereum subscriptions.',
      registers,
    }),
    subscriptionEvents: new Counter({
      name: 'potoroo_gateway_subscription_events_total',
      help: 'Events delivered to Ethereum subscriptions.',
      registers,
    }),
    subscriptionMoves: new Counter({
      name: 'potoroo_gateway_subscription_moves_total',
      help: 'Times that subscriptions moved to another backend socket, by cause: session, failure or silence.',
      labelNames: ['cause'] as const,
      registers,
    }),
  };
}
export type GatewayMetrics = ReturnType<typeof gatewayMetrics>;

/** Returns the function that connects the gauges to their source. */
function readinessGauges(registry: Registry): (source: () => Promise<ReadinessReport>) => void {
  let report: (() => Promise<ReadinessReport>) | undefined;
  const define = (
    name: string,
    help: string,
    labelNames: string[],
    fill: (gauge: Gauge, report: ReadinessReport) => void,
  ): Gauge =>
    new Gauge({
      name,
      help,
      labelNames,
      registers: [registry],
      async collect() {
        const current = await report?.();
        this.reset();
        if (current !== undefined) fill(this, current);
      },
    });
  define(
    'potoroo_gateway_service_ready',
    '1 if a servicer or a fallback URL can serve the service.',
    ['service'],
    (gauge, { services }) => {
      for (const [service, { ready }] of Object.entries(services)) gauge.set({ service }, Number(ready));
    },
  );
  define(
    'potoroo_gateway_servicers',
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
    'potoroo_gateway_applications',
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
