import type { Registry } from 'prom-client';
import type { StandbyStatus } from '#api/routes/node.ts';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';

const SECONDS = [0.001, 0.005, 0.02, 0.1, 0.5, 2, 10];

/** Metrics of the HTTP API. */
export function rpcMetrics(registry: Registry) {
  const { counter, gauge, histogram, observed } = metricFactory(registry, 'potoroo_rpc');
  const inWork = { count: 0 };
  observed('requests_in_work', 'Requests in flight.', () => inWork.count);
  return {
    requests: counter('requests', 'Completed HTTP requests, by route and status.', 'route', 'status'),
    refused: counter('errors', 'Failed requests, by error code.', 'code'),
    duration: histogram(
      'request_duration_seconds',
      'Request duration from the headers to the end of the response, by route.',
      SECONDS,
      'route',
    ),
    inWork,
    connections: counter('connections_dropped', 'Connections dropped because rpc.max_connections was reached.'),
    subscribers: gauge('subscribers', 'Clients connected to /v1/subscribe.'),
    subscribersLost: counter(
      'subscribers_ended',
      'Ended subscriptions, by code: CLIENT_GONE, or the reason why the node disconnected the client.',
      'code',
    ),
    subscriberBytes: gauge(
      'subscriber_waiting_bytes',
      'Unsent bytes over all subscribers. A shared buffer counts once per subscriber.',
    ),
    submitted: counter('transactions', 'Transactions submitted by clients, by mempool result code.', 'code'),
    commitWaits: counter(
      'commit_waits',
      'Accepted submissions that asked to wait for their block, by outcome: committed, ended (timeout, disconnect or shutdown), dropped, full (rpc.max_commit_waiters), syncing, failed.',
      'outcome',
    ),
    query: histogram(
      'query_duration_seconds',
      'SQL query duration including the wait for a connection, by query.',
      SECONDS,
      'query',
    ),
    queryErrors: counter('query_errors', 'Failed SQL queries, by error code.', 'code'),
    standbyQueries: counter('standby_queries', 'SQL queries that a standby answered.', 'standby'),
    standbyFallbacks: counter(
      'standby_fallbacks',
      'SQL queries that went to the primary instead of a standby, by reason: no_standby (none is usable), lagging (it still lacked the latest block after database.read_wait_ms), ahead (it has a block that the primary has not confirmed), diverged (it holds another chain), conflict (recovery cancelled the query), error (it is down, or hung for about 3 s).',
      'reason',
    ),
  };
}
export type RpcMetrics = ReturnType<typeof rpcMetrics>;

/** Registers the gauges of the standbys in `database.read_url`, which are read when they are scraped. */
export function exportStandbyMetrics(registry: Registry, read: () => readonly StandbyStatus[]): void {
  const { collected } = metricFactory(registry, 'potoroo_rpc_standby');
  const define = (name: string, help: string, value: (status: StandbyStatus) => number | bigint | null) =>
    collected(name, help, ['standby'], (gauge) => {
      for (const status of read()) {
        const current = value(status);
        if (current !== null) gauge.set({ standby: status.address }, Number(current));
      }
    });
  define('serving', '1 if the standby is up to date and serves queries, else 0.', ({ state }) =>
    state === 'serving' ? 1 : 0,
  );
  define('lag_blocks', 'Committed blocks that the standby lacked at the last check.', (status) => status.lag_blocks);
  define('lag_seconds', 'Time since the standby was last up to date; 0 while it is.', (status) => status.lag_seconds);
}

/** Metrics of the node's own validator. `collect` sets them before each scrape. */
export function validatorMetrics(registry: Registry, collect: () => Promise<void>) {
  const { collected } = metricFactory(registry, 'potoroo_validator');
  return {
    status: collected(
      'status',
      "1 for the current status of this node's validator, 0 for the others: not_staked, active, paused, unstaking.",
      ['status'],
      collect,
    ),
    missedBlocks: collected(
      'missed_blocks',
      "Consecutive blocks that this node's validator has not signed.",
      [],
      collect,
    ),
    missedBlocksLimit: collected(
      'missed_blocks_limit',
      'Consecutive missed blocks at which the validator is slashed and paused; 0 if it is not staked. It is validator_maximum_missed_blocks, but at least 500.',
      [],
      collect,
    ),
    stake: collected(
      'stake_upokt',
      "Stake of this node's validator. It falls when the validator is slashed.",
      [],
      collect,
    ),
  };
}

/** Metrics of delegation and referenda. `collect` sets them before each scrape. */
export function holderMetrics(registry: Registry, collect: () => Promise<void>) {
  const { collected } = metricFactory(registry, 'potoroo');
  const gauge = (name: string, help: string, ...labels: 'referendum'[]) => collected(name, help, labels, collect);
  return {
    delegated: gauge(
      'validator_delegated_upokt',
      "Tokens that are delegated to this node's validator, rewards included.",
    ),
    delegators: gauge(
      'validator_delegators',
      "Accounts that have shares or unbonding tokens with this node's validator.",
    ),
    open: gauge('referendum_open', 'Referenda that await their tally or execution.'),
    voteBlocks: gauge(
      'referendum_vote_blocks_left',
      "Blocks in which this node's validator can still vote, for each referendum on which it has not.",
      'referendum',
    ),
    executionBlocks: gauge(
      'referendum_execution_blocks_left',
      'Blocks until it expires, for each referendum that can be executed now.',
      'referendum',
    ),
  };
}
