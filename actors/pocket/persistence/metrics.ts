import type { Registry } from 'prom-client';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';

const SECONDS = [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 5, 20];

/** The metrics of the persistence actor. */
export type PersistenceMetrics = ReturnType<typeof persistenceMetrics>;

export function persistenceMetrics(registry: Registry) {
  const { counter, gauge, histogram } = metricFactory(registry, 'potoroo_persistence');
  const seconds = (name: string, help: string) => histogram(`${name}_seconds`, help, SECONDS);
  return {
    commitSeconds: seconds(
      'commit',
      'Duration of the database transaction that commits a block, including the disk flush',
    ),
    stageSeconds: seconds(
      'stage',
      'Time to hash and store a proposed block. Its leader stores it later, after the broadcast',
    ),
    hashSeconds: seconds('hash', 'Time to compute the state hash of a block; part of staging'),
    readSeconds: seconds('read', 'Time to read balances, which are all in memory'),
    height: gauge('height', 'Height of the last block in the database'),
    epoch: gauge('epoch', 'Number of the epoch of the next block; 0 before protocol version 5'),
    delegated: gauge('delegated_upokt', 'Delegated stake that counts in this epoch, for all validators together'),
    indexedHeight: gauge(
      'indexed_height',
      'Height up to which the index is merged. Later blocks are found too, but more slowly',
    ),
    sqlRowsHeight: gauge(
      'sql_rows_height',
      'Height up to which database.sql_rows has filled its rows; 0 while it is off',
    ),
    unindexed: gauge(
      'unindexed_transactions',
      'Committed transactions above the indexed height, normally those of the last 10 s at most. Commits wait at 200,000',
    ),
    indexSegments: gauge(
      'index_segments',
      'Segments that a lookup by hash or address probes; a few dozen at most while merging keeps up',
    ),
    rows: counter('rows', 'Rows written by commits, not counting the pages of transactions, balances and the index'),
    staged: gauge(
      'staged_blocks',
      'Executed blocks that are not yet decided. Usually one; more indicate failed rounds',
    ),
    evicted: counter(
      'evicted_blocks',
      'Staged blocks evicted to make room. They are executed again if they are decided',
    ),
    cacheLookups: counter(
      'cache_lookups',
      'Balance lookups. All balances are in memory, so the result is always hit',
      'result',
    ),
    trieLeaves: gauge('trie_leaves', 'Leaves of each state trie at the tip. Memory use grows with them', 'tree'),
    stateBytes: gauge('state_bytes', 'Size of the state, as the protocol counts it'),
    maxStateBytes: gauge('max_state_bytes', 'The parameter max_state_bytes; 0 before protocol version 4'),
    stateBytePrice: gauge('state_byte_price', 'uPOKT that a message pays for each byte that it adds to the state'),
    replayKeys: gauge('replay_keys', 'Transactions in the replay window. Each takes about 24 bytes of memory'),
    proofHeights: gauge(
      'proof_heights',
      'Heights for which state proofs are available. Grows to database.proof_heights after a start, and falls at the memory limit',
    ),
    proofBytes: gauge('proof_bytes', 'Memory used by older states kept for proofs (at most database.proof_memory_mb)'),
    retries: counter(
      'retries',
      'Database operations retried after a lost connection. An increase indicates an unstable server',
    ),
    snapshotHeight: gauge('snapshot_height', 'Height of the last snapshot created since the actor started; 0 if none'),
    snapshotBytes: gauge('snapshot_bytes', 'Size of the last snapshot created'),
    snapshotSeconds: gauge('snapshot_seconds', 'Time taken to create the last snapshot, including pauses'),
    snapshotFailures: counter(
      'snapshot_failures',
      'Failed attempts to create a snapshot; see the log. This affects only peers that are far behind',
    ),
    damaged: counter(
      'damaged',
      'Stored items that failed their check and were not served, by kind: snapshot, block or validator_change',
      'kind',
    ),
    restoreSeconds: gauge('restore_seconds', 'Time taken by the last snapshot restore; 0 if none'),
    databaseBytes: gauge('database_bytes', "Size of the chain's tables and indexes, without the write-ahead log"),
    diskFreeBytes: gauge(
      'disk_free_bytes',
      'Free disk space by volume: home, or database (embedded server only)',
      'volume',
    ),
    diskBytes: gauge(
      'disk_size_bytes',
      'Total disk space by volume: home, or database (embedded server only)',
      'volume',
    ),
    earliestHeight: gauge(
      'earliest_height',
      'Height of the first stored block. Above 0 after pruning or a snapshot restore',
    ),
    pruneFailures: counter('prune_failures', 'Failed attempts to apply database.retention; see the log'),
  };
}
