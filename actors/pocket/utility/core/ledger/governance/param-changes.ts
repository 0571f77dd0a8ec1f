import type { ValueChange } from '#actors/pocket/persistence/protocol.ts';
import { encodeParam } from '#chain/state/params.ts';
import { sha3_256 } from '#wasm/hash/hash.ts';
import type { BlockState } from '../block-state.ts';

/** Changes a parameter from the next block on. A referendum whose later message fails undoes it. */
export function setParam({ changedParams, undoLog }: BlockState, name: string, value: string): void {
  const before = changedParams.get(name);
  changedParams.set(name, value);
  undoLog.record(() => (before === undefined ? changedParams.delete(name) : changedParams.set(name, before)));
}

/** The block's changes to the parameter trie. */
export function paramChanges({ changedParams, height }: BlockState): ValueChange[] {
  return [...changedParams].map(([name, value]) => ({
    tree: 'params',
    key: sha3_256(new TextEncoder().encode(name)),
    value: encodeParam({ name, value, height }),
  }));
}
