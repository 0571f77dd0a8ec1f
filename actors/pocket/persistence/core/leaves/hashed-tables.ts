import type { Steps } from '#runtime/util/steps.ts';
import type { SparseMerkleTrie, TrieKernel } from '#wasm/trie/trie.ts';
import { BalanceTable } from '../balance-table.ts';
import { DelegatorMap } from '../delegation/delegator-map.ts';
import { reserveLeaves } from '../tries.ts';
import { hashAllLeaves } from './hash-leaves.ts';
import type { TableTree } from './leaf-table.ts';

/** The accounts and delegators of one state. */
export interface HolderTables {
  readonly account: BalanceTable;
  readonly delegator: DelegatorMap;
}

/** Tables with their tries. The other tries of the state belong in the same memory. */
export interface HashedTables {
  readonly tables: HolderTables;
  readonly memory: TrieKernel;
  readonly tries: Readonly<Record<TableTree, SparseMerkleTrie>>;
}

export function emptyTables(): HolderTables {
  return { account: new BalanceTable(), delegator: new DelegatorMap() };
}

/** @throws TRIE_MEMORY_FULL */
export function* hashTables(tables: HolderTables, memory: TrieKernel): Steps<HashedTables> {
  reserveLeaves(memory, tables.account.size + tables.delegator.size);
  const account = yield* hashAllLeaves(tables.account, memory);
  const delegator = yield* hashAllLeaves(tables.delegator, memory);
  return { tables, memory, tries: { account, delegator } };
}
