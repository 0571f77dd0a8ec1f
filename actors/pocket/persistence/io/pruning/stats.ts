import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { DatabaseConfig } from '../../config.ts';
import type { Database } from '../database.ts';
import type { Sql } from '../pool.ts';
import { readTableSizes, readVolume, readWalBytes, sumSizes, type TableSize } from './disk-usage.ts';

/** The kinds of data, by the names of their tables. The first match counts. */
const KINDS = {
  transactions: /^block_page/,
  headers: /^(block|validator_change)/,
  index: /^index_/,
  balances: /^checkpoint/,
  state: /^(pool|actor|param|flag|state_value|ibc_value|ibc_key|position_key)$/,
  replay_window: /^remembered/,
  account_history: /^(balance_change|address|address_queue|referendum_vote)$/,
  sql_rows: /^(tx|account|payee)_row$/,
  other: /^/,
} as const;
type Kind = keyof typeof KINDS;
/** The kinds that shrink in proportion to the transactions that are pruned. */
const PER_TRANSACTION: readonly Kind[] = ['transactions', 'index', 'sql_rows'];

/** `db stats --json` prints it, so the field names are stable. */
export interface DatabaseStats {
  readonly retention: DatabaseConfig['retention'];
  readonly pruned: boolean;
  readonly state_from: bigint;
  readonly blocks_from: bigint;
  readonly height: bigint;
  readonly blocks: number;
  readonly transactions: number;
  readonly sizes: Readonly<Record<Kind, number>>;
  readonly database_bytes: number;
  readonly bytes_per_block: number | null;
  readonly bytes_per_transaction: number | null;
  /** Null with an external server, as is `disk_free_bytes`. */
  readonly wal_bytes: number | null;
  readonly snapshot_bytes: number;
  readonly disk_free_bytes: number | null;
}

type Extent = Pick<DatabaseStats, 'pruned' | 'state_from' | 'blocks_from' | 'height'>;

export async function readStats(
  database: Database,
  storage: Pick<DatabaseStats, 'retention'> & { snapshots: string; dataDirectory: string | undefined },
): Promise<DatabaseStats> {
  const { retention, snapshots, dataDirectory } = storage;
  return readLong(database, async (sql) => {
    const [extent] = await sql<Extent[]>`select pruned, state_from, blocks_from, latest as height from v_retention`;
    const { blocks, transactions } = await countBlocks(sql, 0n, extent!.height + 1n);
    const tables = await readTableSizes(sql);
    const bytes = sumSizes(tables);
    const average = (count: number): number | null => (count === 0 ? null : Math.round(bytes / count));
    return {
      retention,
      ...extent!,
      blocks,
      transactions,
      sizes: sumByKind(tables),
      database_bytes: bytes,
      bytes_per_block: average(blocks),
      bytes_per_transaction: average(transactions),
      wal_bytes: dataDirectory === undefined ? null : await readWalBytes(sql),
      snapshot_bytes: await measureDirectory(snapshots),
      disk_free_bytes: dataDirectory === undefined ? null : ((await readVolume(dataDirectory))?.freeBytes ?? null),
    };
  });
}

/** The size of the tables, and of the write-ahead log if the server belongs to this node. */
export function measureDatabase(database: Database, isEmbedded: boolean): Promise<number> {
  return readLong(
    database,
    async (sql) => sumSizes(await readTableSizes(sql)) + ((isEmbedded && (await readWalBytes(sql))) || 0),
  );
}

/** The transactions below a height, and an estimate of the space that they and their blocks take. */
export function measureHistory(database: Database, below: bigint): Promise<{ transactions: number; bytes: number }> {
  return readLong(database, async (sql) => {
    const [old, all] = [await countBlocks(sql, 0n, below), await countBlocks(sql, 0n, 2n ** 63n - 1n)];
    const sizes = sumByKind(await readTableSizes(sql));
    const bodyBytes = PER_TRANSACTION.reduce((sum, kind) => sum + sizes[kind], 0);
    const share = (count: 'blocks' | 'transactions'): number => old[count] / Math.max(1, all[count]);
    const bytes = Math.round(share('transactions') * bodyBytes + share('blocks') * sizes.headers);
    return { transactions: old.transactions, bytes };
  });
}

/** Counts the full blocks from a height up to, but not including, another. */
export async function countBlocks(
  sql: Sql,
  from: bigint,
  before: bigint,
): Promise<{ blocks: number; transactions: number }> {
  const [row] = await sql<{ blocks: number; transactions: number }[]>`
    select count(transactions)::float8 as blocks, coalesce(sum(transactions), 0)::float8 as transactions
    from block where height >= ${from} and height > 0 and height < ${before}`;
  return row!;
}

/** Counting the blocks of a long chain takes longer than a statement normally may. */
function readLong<T>(database: Database, work: (sql: Sql) => Promise<T>): Promise<T> {
  return database.longTransaction(async (tx) => {
    await tx()`set local statement_timeout = 0`;
    return work(tx());
  });
}

function sumByKind(tables: readonly TableSize[]): Record<Kind, number> {
  const kinds = Object.keys(KINDS) as Kind[];
  const kindOf = ({ name }: TableSize) => kinds.find((kind) => KINDS[kind].test(name));
  const sums = kinds.map((kind) => [kind, sumSizes(tables.filter((table) => kindOf(table) === kind))]);
  return Object.fromEntries(sums) as Record<Kind, number>;
}

/** A snapshot may be replaced meanwhile, so what is missing counts as empty. */
async function measureDirectory(directory: string): Promise<number> {
  const names = await readdir(directory, { recursive: true }).catch(() => []);
  const files = await Promise.all(names.map((name) => stat(join(directory, name)).catch(() => null)));
  return files.reduce((sum, file) => sum + (file?.isFile() ? file.size : 0), 0);
}
