import { Counter, Gauge, type Registry } from 'prom-client';

export type StorageMetrics = ReturnType<typeof storageMetrics>;

/** The `cardano_` metrics use the names of cardano-node. */
export function storageMetrics(registry: Registry) {
  const registers = [registry];
  const gauge = (name: string, help: string) => new Gauge({ name, help, registers });
  return {
    blockNumber: gauge('cardano_node_ChainDB_metrics_blockNum_int', 'Block number of the tip'),
    slot: gauge('cardano_node_ChainDB_metrics_slotNum_int', 'Absolute slot of the tip'),
    slotInEpoch: gauge('cardano_node_ChainDB_metrics_slotInEpoch_int', 'Slot of the tip within its epoch'),
    epoch: gauge('cardano_node_ChainDB_metrics_epoch_int', 'Epoch of the tip'),
    density: gauge(
      'cardano_node_ChainDB_metrics_density_real',
      'Chain density: blocks per slot over the last k blocks',
    ),
    forks: gauge('cardano_node_metrics_forks_int', 'Switches to another fork'),
    transactions: gauge('cardano_node_metrics_txsInMempool_int', 'Transactions in the mempool'),
    mempoolBytes: gauge('cardano_node_metrics_mempoolBytes_int', 'Size of the mempool in bytes'),
    processed: gauge('cardano_node_metrics_txsProcessedNum_int', 'Transactions that left the mempool for a block'),
    branchBlocks: gauge('potoroo_byron_branch_blocks', 'Blocks in the VolatileDB, on all forks'),
    refused: new Counter({
      name: 'potoroo_byron_refused_total',
      help: 'Rejected blocks, headers and transactions, by error code',
      labelNames: ['code'] as const,
      registers,
    }),
  };
}
