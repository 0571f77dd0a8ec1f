import { Gauge, type Registry } from 'prom-client';
import { Counter, Histogram } from '../../../runtime/plain-metrics.ts';

/** From half a millisecond (an empty block) to ten seconds (the deadline of consensus). */
const SECONDS = [0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10];

export type UtilityMetrics = ReturnType<typeof utilityMetrics>;

export function utilityMetrics(registry: Registry) {
  const registers = [registry];
  return {
    transactions: new Gauge({
      name: 'potoroo_mempool_transactions',
      help: 'Transactions in the mempool. New ones are refused at utility.max_transactions',
      registers,
    }),
    bytes: new Gauge({
      name: 'potoroo_mempool_bytes',
      help: 'Total size of the transactions in the mempool',
      registers,
    }),
    dropped: new Counter({
      name: 'potoroo_mempool_dropped_total',
      help: 'Transactions dropped from the mempool without being committed, by reason (expired, unpayable, unfunded, superseded, outdated, max_fee)',
      labelNames: ['reason'],
      registers,
    }),
    acceptedDropped: new Counter({
      name: 'potoroo_mempool_accepted_dropped_total',
      help: 'Transactions that this node accepted from clients and dropped without their being committed, by reason (expired, unpayable, unfunded, superseded, outdated, max_fee)',
      labelNames: ['reason'],
      registers,
    }),
    overdue: new Gauge({
      name: 'potoroo_mempool_overdue_transactions',
      help: 'Transactions that this node accepted from clients and that have been pending for over a minute, or ten empty block intervals if that is longer',
      registers,
    }),
    admissions: new Counter({
      name: 'potoroo_utility_admissions_total',
      help: 'Transactions checked for admission, by source (submit, gossip, journal) and result code; 0 is accepted',
      labelNames: ['source', 'code'],
      registers,
    }),
    gossipIn: new Counter({
      name: 'potoroo_utility_gossip_in_transactions_total',
      help: 'Transactions received from other nodes',
      registers,
    }),
    gossipDeferred: new Gauge({
      name: 'potoroo_utility_gossip_deferred_transactions',
      help: "Transfers from validators' gossip that are not verified yet. They wait up to 2 s to turn up in a block",
      registers,
    }),
    gossipOut: new Counter({
      name: 'potoroo_utility_gossip_out_transactions_total',
      help: 'Transactions sent to p2p for gossip',
      registers,
    }),
    regossiped: new Counter({
      name: 'potoroo_utility_regossiped_transactions_total',
      help: 'Pending transactions sent to p2p again, because blocks with room left them out or a peer connected',
      registers,
    }),
    gossipDropped: new Counter({
      name: 'potoroo_utility_gossip_dropped_transactions_total',
      help: 'Gossiped transactions dropped, by reason: in_full (queue full), in_failed (database unavailable), out_busy (p2p busy). The node that accepted a transaction still has it',
      labelNames: ['reason'],
      registers,
    }),
    signatures: new Counter({
      name: 'potoroo_utility_signatures_total',
      help: 'Transaction signature checks, by result: known (cached), valid, invalid',
      labelNames: ['result'],
      registers,
    }),
    verify_seconds: new Histogram({
      name: 'potoroo_utility_verify_seconds',
      help: 'Time that the utility thread spends verifying one signature or one batch',
      buckets: SECONDS,
      registers,
    }),
    apply_seconds: new Histogram({
      name: 'potoroo_utility_execute_seconds',
      help: "Time to check, execute and stage another node's block, including database waits",
      buckets: SECONDS,
      registers,
    }),
    propose_seconds: new Histogram({
      name: 'potoroo_utility_propose_seconds',
      help: 'Time to build, execute and stage a proposal, including database waits',
      buckets: SECONDS,
      registers,
    }),
    blockTransactions: new Histogram({
      name: 'potoroo_utility_block_transactions',
      help: 'Transactions per block executed or proposed',
      buckets: [0, 1, 10, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000],
      registers,
    }),
  };
}
