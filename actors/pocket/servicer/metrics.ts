import { Counter, Gauge, Histogram, type Registry } from 'prom-client';
import type { StakeStatus } from '../node-api/stake-monitor.ts';
import type { Backend } from './io/backend.ts';
import type { RelayStore } from './relay-store.ts';
import type { StatusSources } from './status-routes.ts';

export function servicerMetrics(registry: Registry) {
  const registers = [registry];
  const duration = new Histogram({
    name: 'potoroo_servicer_stage_duration_seconds',
    help: 'Time that a batch spends in each stage: check, backend, record.',
    labelNames: ['stage'] as const,
    buckets: [0.0005, 0.002, 0.01, 0.05, 0.2, 1, 5, 30],
    registers,
  });
  let watched: ReadonlyMap<string, Backend> = new Map();
  const backendGauge = (name: string, help: string, read: (backend: Backend) => number): Gauge =>
    new Gauge({
      name,
      help,
      labelNames: ['service'],
      registers,
      collect() {
        this.reset();
        for (const [service, backend] of watched) this.set({ service }, read(backend));
      },
    });
  backendGauge(
    'potoroo_servicer_backend_calls',
    'Backend requests in progress or queued, by service.',
    ({ calls }) => calls,
  );
  backendGauge(
    'potoroo_servicer_backend_streams',
    'Open streams and WebSockets to the backend, by service.',
    ({ streams }) => streams,
  );
  backendGauge(
    'potoroo_servicer_backend_up',
    '1 if the backend of the service is up, 0 if it is down or failing.',
    ({ health }) => Number(health.state === 'up'),
  );
  let budget = { usedBytes: 0 };
  new Gauge({
    name: 'potoroo_servicer_buffered_bytes',
    help: 'Bytes of batches, answers and stream data that count towards servicer.max_buffered_bytes.',
    registers,
    collect() {
      this.set(budget.usedBytes);
    },
  });
  let keys: ReadonlyMap<string, StakeStatus> = new Map();
  new Gauge({
    name: 'potoroo_servicer_keys',
    help: 'Servicer keys of this process by state: staked, unstaked, paused, unstaking or unknown.',
    labelNames: ['state'] as const,
    registers,
    collect() {
      this.reset();
      for (const { state } of keys.values()) this.inc({ state });
    },
  });
  let store: Pick<RelayStore, 'problem'> = { problem: null };
  new Gauge({
    name: 'potoroo_servicer_store_up',
    help: '0 while relays are refused because Valkey is down or full, otherwise 1.',
    registers,
    collect() {
      this.set(Number(store.problem === null));
    },
  });
  let lowKeys: ReadonlySet<string> = new Set();
  new Gauge({
    name: 'potoroo_servicer_low_balance',
    help: '1 for each key whose balance pays for fewer than 100 claims and their proofs.',
    labelNames: ['address'] as const,
    registers,
    collect() {
      this.reset();
      for (const address of lowKeys) this.set({ address }, 1);
    },
  });
  return {
    relays: new Counter({
      name: 'potoroo_servicer_relays_total',
      help: 'Relays processed, by service and result code. Code 0 means served; all others are rejections.',
      labelNames: ['service', 'code'] as const,
      registers,
    }),
    counted: new Counter({
      name: 'potoroo_servicer_relays_counted_total',
      help: "Served relays that were below their service's difficulty target and were logged, by service.",
      labelNames: ['service'] as const,
      registers,
    }),
    refused: new Counter({
      name: 'potoroo_servicer_batches_refused_total',
      help: 'Relay batches that were rejected as a whole, by error code.',
      labelNames: ['code'] as const,
      registers,
    }),
    cancelled: new Counter({
      name: 'potoroo_servicer_relays_cancelled_total',
      help: 'Relays that their gateway cancelled before they were served, by service. They are not paid.',
      labelNames: ['service'] as const,
      registers,
    }),
    connections: new Gauge({
      name: 'potoroo_servicer_gateway_connections',
      help: 'Open WebSockets of gateways.',
      registers,
    }),
    disconnects: new Counter({
      name: 'potoroo_servicer_gateway_disconnects_total',
      help: 'WebSockets of gateways that have ended, by cause: closed, invalid, timeout or failed.',
      labelNames: ['cause'] as const,
      registers,
    }),
    backendFailures: new Counter({
      name: 'potoroo_servicer_backend_failures_total',
      help: 'Failed backend requests and health checks, by service and cause, such as ECONNREFUSED, HTTP_TIMEOUT or STATUS_429.',
      labelNames: ['service', 'cause'] as const,
      registers,
    }),
    joined: new Counter({
      name: 'potoroo_servicer_backend_joined_calls_total',
      help: 'Calls that were answered as part of a joined backend request, by service.',
      labelNames: ['service'] as const,
      registers,
    }),
    // Resolved once: looking up a series by its labels costs as much as verifying a signature in a batch.
    check: duration.labels('check'),
    backend: duration.labels('backend'),
    record: duration.labels('record'),
    watchBudget(watchedBudget: { readonly usedBytes: number }): void {
      budget = watchedBudget;
    },
    /** Reports the state of these on every scrape. */
    watch(sources: StatusSources): void {
      watched = sources.backends;
      keys = sources.stakes.statuses;
      store = sources.store;
      lowKeys = sources.balances.lowKeys;
    },
  };
}
export type ServicerMetrics = ReturnType<typeof servicerMetrics>;
