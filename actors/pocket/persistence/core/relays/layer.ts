import { toHex } from '#chain/encoding/hex.ts';
import { ACTOR_VALIDATOR, type Actor } from '#chain/state/actor.ts';
import { isRecordTree, RECORD_KINDS, type RecordTree, type RecordTypes } from '#chain/state/records.ts';
import { decodeSessionStart, type SessionStart } from '#chain/state/relays/session-start.ts';
import type { ActorKey, ChangeSet } from '../../protocol.ts';

/** One map for each record trie, by hex key. */
type RecordMaps<Absent = never> = { readonly [T in RecordTree]: Map<string, RecordTypes[T] | Absent> };

/** The part of a `Map` by hex key that holding the records of a trie needs. */
export interface RecordStore<T> {
  readonly size: number;
  has(key: string): boolean;
  get(key: string): T | undefined;
  set(key: string, record: T): void;
  delete(key: string): void;
  keys(): Iterable<string>;
  values(): Iterable<T>;
}

export type RecordStores<Absent = never> = { readonly [T in RecordTree]: RecordStore<RecordTypes[T] | Absent> };

export function emptyRecordMaps<Absent = never>(): RecordMaps<Absent> {
  return {
    bond: new Map(),
    card: new Map(),
    claim: new Map(),
    delegator: new Map(),
    epoch: new Map(),
    group: new Map(),
    profile: new Map(),
    proposal: new Map(),
    referendum: new Map(),
    report: new Map(),
    service: new Map(),
  };
}

/** A block's changes to the relay state. A null value is a deletion. */
export interface RelayLayer {
  /** All actors except validators, by actorMapKey. */
  readonly actors: ReadonlyMap<string, Actor | null>;
  /** By first height. */
  readonly sessions: ReadonlyMap<bigint, SessionStart | null>;
  /** Without the delegators. */
  readonly records: RecordMaps<null>;
  /** They stay encoded, as in the committed state. */
  readonly delegators: ReadonlyMap<string, Uint8Array | null>;
}

export function actorMapKey({ type, address }: ActorKey): string {
  return `${type}/${toHex(address)}`;
}

/** @throws STATE_* if a value cannot be decoded */
export function buildRelayLayer({
  actors,
  removedActors,
  values,
}: Pick<ChangeSet, 'actors' | 'removedActors' | 'values'>): RelayLayer {
  const written = new Map<string, Actor | null>();
  for (const actor of actors) if (actor.type !== ACTOR_VALIDATOR) written.set(actorMapKey(actor), actor);
  for (const key of removedActors) if (key.type !== ACTOR_VALIDATOR) written.set(actorMapKey(key), null);
  const sessions = new Map<bigint, SessionStart | null>();
  const records = emptyRecordMaps<null>();
  const delegators = new Map<string, Uint8Array | null>();
  for (const { tree, key, value } of values) {
    if (tree === 'delegator') delegators.set(toHex(key), value);
    else if (isRecordTree(tree)) addRecord(records, tree, key, value);
    if (tree !== 'session') continue;
    const height = new DataView(key.buffer, key.byteOffset).getBigUint64(0);
    sessions.set(height, value === null ? null : decodeSessionStart(value));
  }
  return { actors: written, sessions, records, delegators };
}

function addRecord<T extends RecordTree>(
  records: RecordMaps<null>,
  tree: T,
  key: Uint8Array,
  value: Uint8Array | null,
): void {
  records[tree].set(toHex(key), value === null ? null : RECORD_KINDS[tree].decode(value));
}
