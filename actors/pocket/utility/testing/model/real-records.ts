import type { RecordStore, RecordStores } from '#actors/pocket/persistence/core/relays/layer.ts';
import type { HolderRecords } from './holders/compare.ts';

/** Copies records of persistence into plain maps, in which the models can read them. */

export function mapOf<T>(store: RecordStore<T>): Map<string, T> {
  return new Map(Array.from(store.keys(), (key) => [key, store.get(key)!]));
}

export function holderRecordsOf({ bond, profile, delegator, referendum }: RecordStores): HolderRecords {
  return { bond: mapOf(bond), profile: mapOf(profile), delegator: mapOf(delegator), referendum: mapOf(referendum) };
}
