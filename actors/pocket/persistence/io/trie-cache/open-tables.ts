import type { Header } from '#chain/blocks/block.ts';
import { runSteps } from '#runtime/util/steps.ts';
import { type SparseMerkleTrie, TrieKernel } from '#wasm/trie/trie.ts';
import { BalanceTable } from '../../core/balance-table.ts';
import { DelegatorMap } from '../../core/delegation/delegator-map.ts';
import { hashAllLeaves } from '../../core/leaves/hash-leaves.ts';
import type { HashedTables } from '../../core/leaves/hashed-tables.ts';
import type { LeafTable, TableTree } from '../../core/leaves/leaf-table.ts';
import { reserveLeaves } from '../../core/tries.ts';
import type { Transaction } from '../database.ts';
import { hasHeightIndex, loadLaterDelegators } from '../delegation/later-delegators.ts';
import type { Progress } from '../progress-log.ts';
import { loadAccounts, loadBalances, loadDelegators } from './load-tables.ts';
import { type CacheOptions, type Resumption, readCachedTrie, resumeFromCache } from './read-cache.ts';

/** What a start has done with the cache files. */
export interface CacheUse {
  /** The tables whose values came from their files. Their rows have not been read. */
  readonly unchecked: readonly TableTree[];
  /** The tables that could not be resumed from their files, and need new ones. */
  readonly outdated: readonly TableTree[];
}

export const NOT_CACHED: CacheUse = { unchecked: [], outdated: [] };

/** How one table is read from the database. */
interface TableSource<Table> extends Resumption<Table> {
  readonly tree: TableTree;
  loadAll(): Promise<Table>;
}

/**
 * Loads and hashes the accounts and delegators of a block. Each takes the first way that leads to the header's root:
 * its cache file and the rows of later blocks; all its rows, and the hashes of the file; all its rows, hashed again.
 * The caller checks the roots of the last way.
 * @throws STATE_CORRUPT
 */
export async function openTables(
  tx: Transaction,
  header: Header,
  { cache, progress }: { cache: CacheOptions | undefined; progress: Progress | undefined },
): Promise<HashedTables & { cached: CacheUse }> {
  const { height } = header;
  // A restore holds two states, and one memory has room for only one of the largest size.
  const memory = new TrieKernel();
  const cached = { unchecked: [] as TableTree[], outdated: [] as TableTree[] };
  const open = async <Table extends LeafTable>(source: TableSource<Table>): Promise<[Table, SparseMerkleTrie]> => {
    const { tree } = source;
    const wanted = { tree, header, memory };
    const usedBytes = memory.usage.bytes;
    const resumed = cache && (await resumeFromCache(cache, wanted, source));
    cached[resumed ? 'unchecked' : 'outdated'].push(tree);
    if (resumed) return [resumed.table, resumed.trie];
    const table = await source.loadAll();
    progress?.({ step: 'hashing', tree, rows: table.size });
    // A failed attempt has left its room.
    if (memory.usage.bytes === usedBytes) reserveLeaves(memory, table.size);
    const trie = cache && (await readCachedTrie(cache, { ...wanted, table }));
    return [table, trie ?? (await runSteps(hashAllLeaves(table, memory)))];
  };
  const [account, accountTrie] = await open({
    tree: 'account',
    createTable: async () => new BalanceTable(),
    loadLater: (table, after) => loadBalances(tx, table, { after, height }, progress),
    loadAll: () => loadAccounts(tx, height, progress),
  });
  const [delegator, delegatorTrie] = await open({
    tree: 'delegator',
    createTable: async () => ((await hasHeightIndex(tx())) ? new DelegatorMap() : null),
    loadLater: (table, after) => loadLaterDelegators(tx, table, { after, height }),
    loadAll: () => loadDelegators(tx, { height, accounts: account.size }, progress),
  });
  const tries = { account: accountTrie, delegator: delegatorTrie };
  return { tables: { account, delegator }, tries, memory, cached };
}
