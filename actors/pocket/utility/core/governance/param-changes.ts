import { sha3_256 } from '../../../../../wasm/hash/hash.ts';
import { encodeParam } from '../../../chain/state/params.ts';
import type { ValueChange } from '../../../persistence/protocol.ts';
import type { BlockState } from '../block-state.ts';

/** The block's changes to the parameter trie. */
export function paramChanges({ changedParams, height }: BlockState): ValueChange[] {
  return [...changedParams].map(([name, value]) => ({
    tree: 'params',
    key: sha3_256(new TextEncoder().encode(name)),
    value: encodeParam({ name, value, height }),
  }));
}
