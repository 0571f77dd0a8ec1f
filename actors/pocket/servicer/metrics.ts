import type { Registry } from 'prom-client';
import type { Backend } from '#actors/pocket/relay/backend/backend.ts';
import type { StakeStatus } from '#actors/pocket/relay/chain/stake-monitor.ts';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';
import type { RelayStore } from './relay-store.ts';
import type { StatusSources } from './status-routes.ts';

export function servicerMetrics(registry: Registry) {
  const { collected, counter, gauge, histogram, observed } = metricFactory(registry, 'potoroo_servicer');
  const duration = histogram(
    'stage_duration_seconds',
    'Time that a batch spends in each stage: check, backend, record.',
    [0.0005, 0.002, 0.01, 0.05, 0.2, 1, 5, 30],
    'stage',
  );
  let watched: ReadonlyMap<string, Backend> = new Map();
  const backendGauge = (name: string, help: string, read: (backend: Backend) => number) =>
    collected(name, help, ['service'], (gauge) => {
      gauge.reset();
      for (const [service, backend] of watched) gauge.set({ service }, read(backend));
    });
  backendGauge('backend_calls', 'Backend requests in progress or queued, by service.', ({ calls }) => calls);
  backendGauge('backend_streams', 'Open streams and WebSockets to the backend, by service.', ({ streams }) => streams);
  backendGauge('backend_up', '1 if the backend of the service is up, 0 if it is down or failing.', ({ health }) =>
    Number(health.state === 'up'),
  );
  let budget = { usedBytes: 0 };
  observed(
    'buffered_bytes',
    'Bytes of batches, answers and stream data that count towards servicer.max_buffered_bytes.',
    () => budget.usedBytes,
  );
  let keys: ReadonlyMap<string, StakeStatus> = new Map();
  collected(
    'keys',
    'Servicer keys of this process by state: staked, unstaked, paused, unstaking, foreign_output or unknown.',
    ['state'],
    (gauge) => {
      gauge.reset();
      for (const { state } of keys.values()) gauge.inc({ state });
    },
  );
  let store: Pick<RelayStore, 'problem'> = { problem: null };
  observed('store_up', '0 while relays are refused because Valkey is down or full, otherwise 1.', () =>
    Number(store.problem === null),
  );
  let lowKeys: ReadonlySet<string> = new Set();
  collected(
    'low_balance',
    '1 for each key whose balance pays for fewer than 100 claims and their proofs.',
    ['address'],
    (gauge) => {
      gauge.reset();
      for (const address of lowKeys) gauge.set({ address }, 1);
    },
  );
  return {
    relays: counter(
      'relays',
      'Relays processed, by service and result code. Code 0 means served; all others are rejections.',
      'service',
      'code',
    ),
    counted: counter(
      'relays_counted',
      "Served relays that were below their service's difficulty target and were logged, by service.",
      'service',
    ),
    refused: counter('batches_refused', 'Relay batches that were rejected as a whole, by error code.', 'code'),
    cancelled: counter(
      'relays_cancelled',
      'Relays that their gateway cancelled before they were served, by service. They are not paid.',
      'service',
    ),
    connections: gauge('gateway_connections', 'Open WebSockets of gateways.'),
    disconnects: counter(
      'gateway_disconnects',
      'WebSockets of gateways that have ended, by cause: closed, invalid, timeout or failed.',
      'cause',
    ),
    backendFailures: counter(
      'backend_failures',
      'Failed backend requests and health checks, by service and cause, such as ECONNREFUSED, HTTP_TIMEOUT or STATUS_429.',
      'service',
      'cause',
    ),
    joined: counter(
      'backend_joined_calls',
      'Calls that were answered as part of a joined backend request, by service.',
      'service',
    ),
    duration,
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
