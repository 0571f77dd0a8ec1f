import { viewOf } from '#wasm/slices.ts';
import { ensure } from '../encoding/canonical.ts';
import type { HashList } from '../encoding/hash-list.ts';
import { HASH_BYTES } from '../encoding/sizes.ts';

/**
 * A leaf of the trie `replay`: the replay keys of one block that have the same last valid height.
 *
 * Its trie key is the last valid height (8 bytes), the block's height (8) and the part (4), all big-endian. Its value
 * is the trie key followed by the replay keys, so a snapshot needs only the values.
 */
export interface ReplayGroup {
  /** 0 for transactions that never expire. */
  readonly lastHeight: bigint;
  readonly blockHeight: bigint;
  /** Counts from 0. Every part but the last has `MAX_GROUP_KEYS` keys. */
  readonly part: number;
  /** In the order of the block. */
  readonly keys: HashList;
}

/** 256 KiB, which is within the limit of a state value. */
export const MAX_GROUP_KEYS = 8_192;
const TRIE_KEY_BYTES = 20;

export function encodeReplayGroup({ lastHeight, blockHeight, part, keys }: ReplayGroup): Uint8Array {
  const value = new Uint8Array(TRIE_KEY_BYTES + keys.length);
  const view = viewOf(value);
  view.setBigUint64(0, lastHeight);
  view.setBigUint64(8, blockHeight);
  view.setUint32(16, part);
  value.set(keys, TRIE_KEY_BYTES);
  return value;
}

/** The keys are a view into the value. @throws STATE_MALFORMED */
export function decodeReplayGroup(value: Uint8Array): ReplayGroup {
  const count = (value.length - TRIE_KEY_BYTES) / HASH_BYTES;
  const fits = Number.isInteger(count) && count >= 1 && count <= MAX_GROUP_KEYS;
  ensure(fits, 'STATE', 'replay group', `must have 1 to ${MAX_GROUP_KEYS} keys`);
  const { lastHeight, blockHeight, part } = decodeReplayGroupKey(value);
  return { lastHeight, blockHeight, part, keys: value.subarray(TRIE_KEY_BYTES) };
}

export function decodeReplayGroupKey(key: Uint8Array): Omit<ReplayGroup, 'keys'> {
  const view = viewOf(key);
  return { lastHeight: view.getBigUint64(0), blockHeight: view.getBigUint64(8), part: view.getUint32(16) };
}

/** The trie key of an encoded group, as a copy that does not keep the value in memory. */
export function replayGroupKey(value: Uint8Array): Uint8Array {
  return new Uint8Array(value.subarray(0, TRIE_KEY_BYTES));
}
