import type { Registry } from 'prom-client';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';

/** From half a millisecond (an empty block) to ten seconds (the deadline of consensus). */
const SECONDS = [0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10];

export type UtilityMetrics = ReturnType<typeof utilityMetrics>;

export function utilityMetrics(registry: Registry) {
  const { counter, gauge, histogram } = metricFactory(registry, 'potoroo');
  return {
    transactions: gauge('mempool_transactions', 'Transactions in the mempool'),
    weight: gauge(
      'mempool_weight',
      'Weight of the mempool without claims and proofs. New transactions are refused from nine tenths of utility.max_transactions',
    ),
    bytes: gauge('mempool_bytes', 'Total size of the transactions in the mempool'),
    dropped: counter(
      'mempool_dropped',
      'Transactions dropped from the mempool without being committed, by reason (expired, unpayable, unfunded, superseded, outdated, max_fee)',
      'reason',
    ),
    acceptedDropped: counter(
      'mempool_accepted_dropped',
      'Transactions that this node accepted from clients and dropped without their being committed, by reason (expired, unpayable, unfunded, superseded, outdated, max_fee)',
      'reason',
    ),
    overdue: gauge(
      'mempool_overdue_transactions',
      'Transactions that this node accepted from clients and that have been pending for over a minute, or ten empty block intervals if that is longer',
    ),
    admissions: counter(
      'utility_admissions',
      'Transactions checked for admission, by source (submit, gossip, journal) and result code; 0 is accepted',
      'source',
      'code',
    ),
    gossipIn: counter('utility_gossip_in_transactions', 'Transactions received from other nodes'),
    gossipDeferred: gauge(
      'utility_gossip_deferred_transactions',
      "Transfers from validators' gossip that are not verified yet. They wait 2 to 4 s to turn up in a block",
    ),
    gossipOut: counter('utility_gossip_out_transactions', 'Transactions sent to p2p for gossip'),
    regossiped: counter(
      'utility_regossiped_transactions',
      'Pending transactions sent to p2p again, because blocks with room left them out, no block came or a peer connected',
    ),
    gossipDropped: counter(
      'utility_gossip_dropped_transactions',
      'Gossiped transactions dropped, by reason: in_full (queue full), in_failed (database unavailable), out_busy (p2p busy). The node that accepted a transaction still has it',
      'reason',
    ),
    signatures: counter(
      'utility_signatures',
      'Transaction signature checks, by result: known (cached), valid, invalid',
      'result',
    ),
    pooledSignatures: counter(
      'utility_pooled_signatures',
      'Transaction signatures that were checked on the threads of utility.verify_threads',
    ),
    verify_seconds: histogram(
      'utility_verify_seconds',
      'Time that the utility thread spends verifying one signature or one batch',
      SECONDS,
    ),
    apply_seconds: histogram(
      'utility_execute_seconds',
      "Time to check, execute and stage another node's block, including database waits",
      SECONDS,
    ),
    propose_seconds: histogram(
      'utility_propose_seconds',
      'Time to build, execute and stage a proposal, including database waits',
      SECONDS,
    ),
    previews: counter(
      'utility_previews',
      "Leaders' draft blocks, by outcome: started (executed before the proposal), and used (the proposal was the same)",
      'outcome',
    ),
    blockTransactions: histogram(
      'utility_block_transactions',
      'Transactions per block executed or proposed',
      [0, 1, 10, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000],
    ),
  };
}
