import type { Kind } from './sample.ts';

/**
 * Growth that is explained. Anything else may rise only by the noise of its kind. The replay window, the history, the
 * gateway's cache and the lists of earnings and reports need none, because they are full before the second half begins.
 */
export interface Allowance {
  readonly kind: Kind;
  readonly name: string;
  /** It may grow by this many bytes for each new account, block or relay. */
  readonly rate?: { readonly bytes: number; readonly per: 'accounts' | 'blocks' | 'relays' };
  /** Besides its rate, it may grow once by this much, in the unit of its kind. */
  readonly step?: number;
  /** It may grow at any rate, but never exceed this, in the unit of its kind. */
  readonly limit?: number;
  readonly reason: string;
}

/** The rise of a floor that measurement alone can cause. `share` is a part of the floor itself. */
export const NOISE: Readonly<Record<Kind, { readonly amount: number; readonly share?: number }>> = {
  // Compiled code, and the requests that are in progress during a collection.
  heap: { amount: 0.75 },
  // Buffers that wait for a collection.
  external: { amount: 3 },
  // The allocator and V8 keep freed pages.
  memory: { amount: 0, share: 0.08 },
  // Connection pools follow the load.
  descriptors: { amount: 8, share: 0.05 },
  threads: { amount: 2 },
  files: { amount: 0.25, share: 0.05 },
  // A rare event adds the series of a histogram.
  counts: { amount: 40 },
  // PostgreSQL extends a file whenever a vacuum comes a little later than before.
  tables: { amount: 0.25, share: 0.1 },
  // Other programs take CPU time, and evict the processor's caches. Wall time shows a slowdown only once blocks miss
  // their interval, and CPU time shows it earlier.
  block: { amount: 0, share: 0.25 },
};

const ACCOUNTS = 'Accounts stay, up to `max_state_bytes`';

export const ALLOWANCES: readonly Allowance[] = [
  {
    kind: 'heap',
    name: 'persistence',
    rate: { bytes: 256, per: 'accounts' },
    reason: `${ACCOUNTS}, which counts this much for each`,
  },
  {
    kind: 'external',
    name: 'persistence',
    rate: { bytes: 256, per: 'accounts' },
    step: 4.2,
    reason: `${ACCOUNTS}. The tries reserve memory by doubling it, from 4 to 8 MiB at about 10,000 accounts`,
  },
  {
    kind: 'external',
    name: 'miner',
    limit: 64,
    reason:
      'Each claim leaves buffers until the next garbage collection, so the floor depends on the time of the samples',
  },
  {
    kind: 'heap',
    name: 'servicer',
    rate: { bytes: 32, per: 'relays' },
    reason: 'Its replay protection remembers up to two million requests. Each servicer gets a third of the relays',
  },
  {
    kind: 'files',
    name: 'snapshots',
    rate: { bytes: 120, per: 'accounts' },
    reason: `${ACCOUNTS}. Two snapshots are kept`,
  },
  {
    kind: 'files',
    name: 'trie-cache',
    limit: 64,
    reason: `${ACCOUNTS}. The cache appears at 10,000 of them, and this limit holds a day's load`,
  },
  {
    kind: 'tables',
    name: 'checkpoint_page',
    rate: { bytes: 300, per: 'accounts' },
    reason: `${ACCOUNTS}. Each pruning pass writes a copy of the balances, and deletes the previous one`,
  },
  {
    kind: 'tables',
    name: 'address',
    rate: { bytes: 200, per: 'accounts' },
    reason: `${ACCOUNTS}. The SQL views have a row for each`,
  },
  {
    kind: 'files',
    name: 'database',
    rate: { bytes: 500, per: 'accounts' },
    reason: 'It contains `checkpoint_page` and `address`',
  },
  {
    kind: 'memory',
    name: 'database',
    limit: 160,
    reason: 'PostgreSQL fills its `shared_buffers`, and each connection caches plans and catalog rows',
  },
  {
    kind: 'descriptors',
    name: 'database',
    limit: 1_500,
    reason: 'Each connection keeps the files of the tables, indexes and catalogs that it has used open',
  },
  {
    kind: 'files',
    name: 'write-ahead log',
    limit: 200,
    reason: 'PostgreSQL reuses its files at about `max_wal_size`, which is 128 MiB',
  },
  {
    kind: 'files',
    name: 'logs',
    rate: { bytes: 600, per: 'blocks' },
    reason: 'A line for each block. The operator rotates the log',
  },
];
