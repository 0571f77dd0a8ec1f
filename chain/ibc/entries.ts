import { decodeCanonical, defineFormat, encodeCanonical, ensure } from '../encoding/canonical.ts';
import { MAX_VALUE_BYTES } from '../encoding/sizes.ts';
import { SnapshotEntrySchema } from '../gen/snapshot_pb.ts';
import { IBC_KEY, IBC_TREES } from './paths.ts';

export { IBC_KEY, IBC_TREES };
export type IbcTree = (typeof IBC_TREES)[number];

export interface IbcKey {
  readonly tree: IbcTree;
  readonly key: string;
}

export interface IbcEntry extends IbcKey {
  /** Never empty. */
  readonly value: Uint8Array;
}

export interface IbcChange extends IbcKey {
  /** Null deletes the key. */
  readonly value: Uint8Array | null;
}

const SNAPSHOT_ENTRY = defineFormat(SnapshotEntrySchema, 'snapshot entry', 'SNAPSHOT', MAX_VALUE_BYTES);

export function isIbcTree(tree: string): tree is IbcTree {
  return IBC_TREES.some((name) => name === tree);
}

/** The bytes of a key in its trie. */
export function ibcTrieKey(key: string): Uint8Array {
  return new TextEncoder().encode(key);
}

/** The values of these tries do not contain their keys, so a snapshot holds both. */
export function encodeSnapshotEntry({ key, value }: Omit<IbcEntry, 'tree'>): Uint8Array {
  return encodeCanonical(SnapshotEntrySchema, { key, value });
}

/** @throws SNAPSHOT_MALFORMED, SNAPSHOT_NOT_CANONICAL, SNAPSHOT_TOO_LARGE */
export function decodeSnapshotEntry(tree: IbcTree, bytes: Uint8Array): IbcEntry {
  const { key, value } = decodeCanonical(SNAPSHOT_ENTRY, bytes);
  ensure(IBC_KEY.test(key), 'SNAPSHOT', 'key', 'must be 1 to 512 printable ASCII characters');
  ensure(value.length > 0, 'SNAPSHOT', 'value', 'is missing');
  return { tree, key, value };
}
