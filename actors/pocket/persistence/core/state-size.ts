import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import type { GenesisLists } from '#chain/genesis/genesis.ts';
import type { IbcChange } from '#chain/ibc/entries.ts';
import type { Actor } from '#chain/state/actor.ts';
import { RECORD_TREES, type RecordTree, type RecordTypes } from '#chain/state/records.ts';
import { actorBytes, ENTRY_BYTES, ibcEntryBytes, recordBytes } from '#chain/state/state-size.ts';
import type { ActorKey, ChangeSet } from '../protocol.ts';
import type { RecordStores, RelayLayer } from './relays/layer.ts';
import type { KeyGroup } from './replay-window.ts';

/**
 * `state_bytes` is a function of the state, so it is not stored in it. Loading a state adds up the parts below, and
 * each block adds its `growthOf`.
 */

/** The entries in a block's parent. */
export interface ParentEntries {
  actor(key: ActorKey): Actor | undefined;
  record<T extends RecordTree>(tree: T, hexKey: string): RecordTypes[T] | undefined;
  ibcBytes(change: IbcChange): number;
}

export function sizeOfActors(actors: Iterable<Actor>): number {
  return sum(actors, actorBytes);
}

export function sizeOfRecords(records: RecordStores<null>): number {
  return sum(RECORD_TREES, (tree) =>
    sum<RecordTypes[RecordTree] | null>(records[tree].values(), (one) => recordBytes(tree, one)),
  );
}

export function sizeOfIbc(entries: readonly IbcChange[]): number {
  return sum(entries, ({ key, value }) => ibcEntryBytes(key, value));
}

/** Without the delegations: only a chain from before protocol version 4 needs this size. */
export function sizeOfLists(lists: GenesisLists): number {
  return (
    ENTRY_BYTES * lists.accounts.length +
    sum([lists.applications, lists.servicers, lists.fishermen, lists.gateways], sizeOfActors) +
    sum(lists.services, (service) => recordBytes('service', service)) +
    sum(lists.reportCards, (cards) => recordBytes('card', cards)) +
    sum(lists.groups, (group) => recordBytes('group', group)) +
    sizeOfIbc(lists.ibcState)
  );
}

/** Only the keys that never expire count. */
export function sizeOfReplayKeys(groups: readonly KeyGroup[]): number {
  return sum(groups, ({ lastHeight, keys }) => (lastHeight === 0n ? (ENTRY_BYTES * keys.length) / HASH_BYTES : 0));
}

/** The bytes that a block adds, apart from accounts and delegators. Negative if it removes more. */
export function growthOf(
  { actors, removedActors, ibc = [] }: Omit<ChangeSet, 'accounts'>,
  { records }: RelayLayer,
  replayGroups: readonly KeyGroup[],
  before: ParentEntries,
): number {
  const added = sizeOfActors(actors) + sizeOfRecords(records) + sizeOfIbc(ibc) + sizeOfReplayKeys(replayGroups);
  const replaced =
    sum([...actors, ...removedActors], (key) => actorBytes(before.actor(key))) +
    sum(RECORD_TREES, (tree) => sum(records[tree].keys(), (key) => recordBytes(tree, before.record(tree, key)))) +
    sum(ibc, (change) => before.ibcBytes(change));
  return added - replaced;
}

function sum<T>(items: Iterable<T>, bytesOf: (item: T) => number): number {
  let total = 0;
  for (const item of items) total += bytesOf(item);
  return total;
}
