import type { Registry } from 'prom-client';
import { MetricAliases } from '#actors/byron/metric-aliases.ts';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';

export type StorageMetrics = ReturnType<typeof storageMetrics>;

/** The `cardano_` metrics use the names of cardano-node. */
export function storageMetrics(registry: Registry) {
  const { counter, gauge } = metricFactory(registry, 'potoroo_byron');
  const cardano = new MetricAliases(registry);
  const chain = (name: string, help: string) => cardano.gauge(help, `cardano_node_ChainDB_metrics_${name}`, name);
  const startSeconds = (): number => Math.round(Date.now() / 1_000 - process.uptime());
  cardano.observe('Start of the process, in Unix seconds', startSeconds, 'nodeStartTime_int', 'node_start_time_int');
  cardano.observe('Uptime of the process in nanoseconds', () => Math.round(process.uptime() * 1e9), 'upTime_ns');
  cardano.observe('Resident memory of the process in bytes', () => process.memoryUsage.rss(), 'Mem_resident_int');
  return {
    blockNumber: chain('blockNum_int', 'Block number of the tip'),
    slot: chain('slotNum_int', 'Absolute slot of the tip'),
    slotInEpoch: chain('slotInEpoch_int', 'Slot of the tip within its epoch'),
    epoch: chain('epoch_int', 'Epoch of the tip'),
    density: chain('density_real', 'Chain density: blocks per slot over the last k blocks'),
    forks: cardano.counter('Switches to another fork', 'forks_int', 'forks_counter'),
    transactions: cardano.gauge('Transactions in the mempool', 'txsInMempool_int'),
    mempoolBytes: cardano.gauge('Size of the mempool in bytes', 'mempoolBytes_int'),
    processed: cardano.counter(
      'Transactions that left the mempool for a block',
      'txsProcessedNum_int',
      'txsProcessedNum_counter',
    ),
    branchBlocks: gauge('branch_blocks', 'Blocks in the VolatileDB, on all forks'),
    refused: counter('refused', 'Rejected blocks, headers and transactions, by error code', 'code'),
  };
}
