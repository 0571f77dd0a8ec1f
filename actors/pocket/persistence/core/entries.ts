import { type IbcChange, ibcTrieKey } from '#chain/ibc/entries.ts';
import { encodeActor } from '#chain/state/actor.ts';
import { packBalances } from '#chain/state/balance-list.ts';
import { encodeParam } from '#chain/state/params.ts';
import { ACTOR_KINDS } from '#chain/state/state-values.ts';
import { sha3_256 } from '#wasm/hash/hash.ts';
import type { TrieEntry } from '#wasm/trie/trie.ts';
import type { AccountRow, ChangeSet } from '../protocol.ts';
import { BalanceEntries } from './balance-entries.ts';
import type { TreeName } from './tries.ts';

type TreeEntries = Partial<Record<TreeName, TrieEntry[]>>;

/** A governance parameter as it is stored: `height` is that of its last change. */
export interface ParamRow {
  readonly name: string;
  readonly value: string;
  readonly height: bigint;
}

/** Accounts and pools: address -> Account. */
export function accountEntries(rows: readonly AccountRow[]): BalanceEntries {
  return new BalanceEntries(packBalances(rows));
}

/** The changes to the actor tries. */
export function actorEntries({ actors, removedActors }: Pick<ChangeSet, 'actors' | 'removedActors'>): TreeEntries {
  return valueEntries([
    ...actors.map((actor) => ({ tree: actorTree(actor.type), key: actor.address, value: encodeActor(actor) })),
    ...removedActors.map(({ type, address }) => ({ tree: actorTree(type), key: address, value: null })),
  ]);
}

export function actorTree(type: number): TreeName {
  return ACTOR_KINDS.find((kind) => kind.type === type)?.tree ?? 'val';
}

/** The changes to the tries of sessions, records and parameters. */
export function valueEntries(values: readonly (TrieEntry & { tree: TreeName })[]): TreeEntries {
  const entries: TreeEntries = {};
  for (const { tree, key, value } of values) {
    entries[tree] ??= [];
    entries[tree].push({ key, value });
  }
  return entries;
}

/** The changes to the tries `ibc` and `token`. */
export function ibcEntries(changes: readonly IbcChange[]): TreeEntries {
  return valueEntries(changes.map(({ tree, key, value }) => ({ tree, key: ibcTrieKey(key), value })));
}

/** SHA3-256 of the name -> Param. */
export function paramEntries(rows: readonly ParamRow[]): TrieEntry[] {
  return rows.map((row) => ({ key: sha3_256(new TextEncoder().encode(row.name)), value: encodeParam(row) }));
}
