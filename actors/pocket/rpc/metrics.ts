import { Gauge, type Registry } from 'prom-client';
import { Counter, Histogram } from '../../../runtime/plain-metrics.ts';
import type { StandbyStatus } from '../api/routes/node.ts';

/** Metrics of the HTTP API. */
export function rpcMetrics(registry: Registry) {
  const registers = [registry];
  return {
    requests: new Counter({
      name: 'potoroo_rpc_requests_total',
      help: 'Completed HTTP requests, by route and status.',
      labelNames: ['route', 'status'] as const,
      registers,
    }),
    refused: new Counter({
      name: 'potoroo_rpc_errors_total',
      help: 'Failed requests, by error code.',
      labelNames: ['code'] as const,
      registers,
    }),
    duration: new Histogram({
      name: 'potoroo_rpc_request_duration_seconds',
      help: 'Request duration from the headers to the end of the response, by route.',
      labelNames: ['route'] as const,
      buckets: [0.001, 0.005, 0.02, 0.1, 0.5, 2, 10],
      registers,
    }),
    inWork: new Gauge({
      name: 'potoroo_rpc_requests_in_work',
      help: 'Requests in flight.',
      registers,
    }),
    connections: new Counter({
      name: 'potoroo_rpc_connections_dropped_total',
      help: 'Connections dropped because rpc.max_connections was reached.',
      registers,
    }),
    subscribers: new Gauge({
      name: 'potoroo_rpc_subscribers',
      help: 'Clients connected to /v1/subscribe.',
      registers,
    }),
    subscribersLost: new Counter({
      name: 'potoroo_rpc_subscribers_ended_total',
      help: 'Ended subscriptions, by code: CLIENT_GONE, or the reason why the node disconnected the client.',
      labelNames: ['code'] as const,
      registers,
    }),
    subscriberBytes: new Gauge({
      name: 'potoroo_rpc_subscriber_waiting_bytes',
      help: 'Unsent bytes over all subscribers. A shared buffer counts once per subscriber.',
      registers,
    }),
    submitted: new Counter({
      name: 'potoroo_rpc_transactions_total',
      help: 'Transactions submitted by clients, by mempool result code.',
      labelNames: ['code'] as const,
      registers,
    }),
    query: new Histogram({
      name: 'potoroo_rpc_query_duration_seconds',
      help: 'SQL query duration including the wait for a connection, by query.',
      labelNames: ['query'] as const,
      buckets: [0.001, 0.005, 0.02, 0.1, 0.5, 2, 10],
      registers,
    }),
    queryErrors: new Counter({
      name: 'potoroo_rpc_query_errors_total',
      help: 'Failed SQL queries, by error code.',
      labelNames: ['code'] as const,
      registers,
    }),
    standbyQueries: new Counter({
      name: 'potoroo_rpc_standby_queries_total',
      help: 'SQL queries that a standby answered.',
      labelNames: ['standby'] as const,
      registers,
    }),
    standbyFallbacks: new Counter({
      name: 'potoroo_rpc_standby_fallbacks_total',
      help: 'SQL queries that went to the primary instead of a standby, by reason: no_standby, lagging, ahead, diverged, conflict, error.',
      labelNames: ['reason'] as const,
      registers,
    }),
  };
}
export type RpcMetrics = ReturnType<typeof rpcMetrics>;

/** Registers the gauges of the standbys in `database.read_url`, which are read when they are scraped. */
export function exportStandbyMetrics(registry: Registry, read: () => readonly StandbyStatus[]): void {
  const gauge = (name: string, help: string, value: (status: StandbyStatus) => number | bigint | null) =>
    new Gauge({
      ...{ name, help, labelNames: ['standby'] as const, registers: [registry] },
      collect() {
        for (const status of read()) {
          const current = value(status);
          if (current !== null) this.set({ standby: status.address }, Number(current));
        }
      },
    });
  gauge('potoroo_rpc_standby_serving', '1 if the standby is up to date and serves queries, else 0.', ({ state }) =>
    state === 'serving' ? 1 : 0,
  );
  gauge(
    'potoroo_rpc_standby_lag_blocks',
    'Committed blocks that the standby lacked at the last check.',
    (status) => status.lag_blocks,
  );
  gauge(
    'potoroo_rpc_standby_lag_seconds',
    'Time since the standby was last up to date; 0 while it is.',
    (status) => status.lag_seconds,
  );
}

/** Metrics of the node's own validator. `collect` sets them before each scrape. */
export function validatorMetrics(registry: Registry, collect: () => Promise<void>) {
  const common = { registers: [registry], collect };
  return {
    status: new Gauge({
      name: 'potoroo_validator_status',
      help: "1 for the current status of this node's validator, 0 for the others: not_staked, active, paused, unstaking.",
      labelNames: ['status'] as const,
      ...common,
    }),
    missedBlocks: new Gauge({
      name: 'potoroo_validator_missed_blocks',
      help: "Consecutive blocks that this node's validator has not signed.",
      ...common,
    }),
    missedBlocksLimit: new Gauge({
      name: 'potoroo_validator_missed_blocks_limit',
      help: 'Consecutive missed blocks at which the validator is slashed and paused; 0 if it is not staked.',
      ...common,
    }),
    stake: new Gauge({
      name: 'potoroo_validator_stake_upokt',
      help: "Stake of this node's validator. It falls when the validator is slashed.",
      ...common,
    }),
  };
}
