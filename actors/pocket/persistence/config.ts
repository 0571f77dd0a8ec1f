import { isAbsolute } from 'node:path';
import * as z from 'zod';
import type { Schedule } from '#chain/activation/activation.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import type { PinnedText } from '#runtime/io/files/pinned-text.ts';

/** More than a century of blocks. */
export const MAX_KEEP_BLOCKS = 10_000_000_000;

/** Section `database` of the node's configuration. */
export const databaseConfigSchema = z
  .strictObject({
    url: z
      .string()
      .default('')
      .describe(
        'URL of an external PostgreSQL 14 or newer: postgresql://user:password@host:5432/database. If empty, the node runs an embedded server',
      ),
    read_url: z
      .string()
      .default('')
      .describe(
        'URL of streaming standbys of database.url, from which the API reads: postgresql://user:password@one:5432,two:5432/database. ' +
          'If empty, the API reads from the primary',
      ),
    read_wait_ms: z
      .int()
      .min(0)
      .max(10_000)
      .default(100)
      .describe(
        'Longest wait of an API query for a standby to replay the latest block. After that the primary answers',
      ),
    durable_storage: z
      .boolean()
      .default(false)
      .describe(
        'Accept an external server that has fsync or full_page_writes off. Set it only for a managed service whose storage layer makes every ' +
          'commit durable. On any other server, a power failure can then lose blocks or corrupt tables',
      ),
    programs: z
      .string()
      .refine((directory) => directory === '' || isAbsolute(directory), 'an absolute path')
      .default('')
      .describe(
        'Directory with the initdb and postgres programs for the embedded server, such as /usr/lib/postgresql/15/bin. If empty, the bundled programs are used',
      ),
    schema: z
      .string()
      .regex(/^[a-z_][a-z0-9_]{0,39}$/, 'lower-case letters, digits and _, at most 40')
      .default('potoroo')
      .describe('Schema that holds the chain. Each node needs its own'),
    pool_size: z.int().min(2).max(50).default(4).describe('Connections for writing blocks and reading state'),
    proof_heights: z
      .int()
      .min(0)
      .max(10_000)
      .default(100)
      .describe(
        'Number of recent heights for which state proofs are served. Each uses memory for what its block changed. 0 disables proofs',
      ),
    proof_memory_mb: z
      .int()
      .min(1)
      .max(65_536)
      .default(32)
      .describe('Memory limit for the states kept for proofs. At the limit, the oldest heights are pruned'),
    retention: z
      .union([z.literal('archive'), z.int().min(1).max(MAX_KEEP_BLOCKS)], {
        error: `"archive", or a number of blocks from 1 to ${MAX_KEEP_BLOCKS}`,
      })
      .default('archive')
      .describe(
        'History to keep: `archive` for every block that the node has had, or the number of latest blocks. Older blocks, transactions and states are deleted ' +
          'permanently while the node runs, whenever the history exceeds the retention by a tenth (16 to 10,000 blocks). ' +
          'A pass writes all balances, so passes are also at least four blocks apart for each MiB of state, up to the same limit',
      ),
    sql_rows: z
      .boolean()
      .default(false)
      .describe(
        'Also store each transaction and account as an indexed row, so that conditions on the SQL views are fast on a long chain. The rows are ' +
          'filled in the background, and deleted when this is turned off. The node itself does not need them. The embedded server then caches 256 MB instead of 8 MB',
      ),
    start_from: z
      .enum(['snapshot', 'genesis'])
      .default('snapshot')
      .describe(
        'Where a new node starts. `snapshot`: from the snapshot of a peer, without the earlier history, if the chain is longer than ' +
          'consensus.snapshot_threshold_blocks or no peer has its first block. `genesis`: it fetches every block and never syncs from a snapshot',
      ),
    snapshot_interval_blocks: z
      .int()
      .min(0)
      .max(1_000_000)
      .default(1_000)
      .describe(
        'Blocks between state snapshots, which are written to snapshots/ in the home and served to peers that are far behind. The last ' +
          'two are kept, at about 60 bytes per account each. 0 disables snapshots',
      ),
  })
  .refine(({ url, read_url }) => url !== '' || read_url === '', {
    error: 'empty unless database.url is set: the embedded server has no standbys',
    path: ['read_url'],
  });
export type DatabaseConfig = z.infer<typeof databaseConfigSchema>;

/** The start configuration of the actor. */
export interface PersistenceStart extends Schedule {
  /** `url` is never empty here: the node fills in the URL of the embedded server after starting it. */
  database: DatabaseConfig;
  genesis: Genesis;
  /** The genesis file, from which a new database gets its accounts. */
  genesisSource: PinnedText;
  /** A new node then keeps the genesis state in memory, and writes it only if no snapshot replaces it. */
  expectsSnapshot?: boolean | undefined;
  /** The memory of the SharedTip that rpc reads. */
  sharedTip?: SharedArrayBuffer | undefined;
  /** Directory of the snapshots, absolute. */
  snapshots: string;
  /** Directory of the trie cache, absolute. */
  trieCache: string;
  /** The cores of the machine. By default, the actor starts no further thread. */
  cores?: number | undefined;
  /** The data directory of the embedded server. Absent with an external one. */
  dataDirectory?: string | undefined;
}
