import { CodedError, orNull } from '../../../../runtime/errors.ts';
import { listTxHashes, MAX_HASH_BLOCKS } from '../routes/blocks.ts';
import { type SearchedHeights, searchedHeights } from '../routes/fields.ts';
import type { CallOptions, Connection } from './connection.ts';

/** The heights that a TX_NOT_FOUND error names. Undefined for any other result, and from a released node. */
export function searchedIn(result: unknown): SearchedHeights | undefined {
  return result instanceof CodedError ? searchedHeights.safeParse(result.data.searched).data : undefined;
}

/**
 * Finds a transaction in the blocks themselves, for nodes that do not say what they searched. A block is the same on
 * every node, so these responses can be combined.
 * @returns the height of its block, or why none was found
 */
export async function scanBlocks(
  node: Pick<Connection, 'call'>,
  { hash, firstHeight, lastHeight }: { hash: string; firstHeight: bigint; lastHeight: bigint },
  options: CallOptions,
): Promise<bigint | 'absent' | 'pruned' | 'behind'> {
  let hasGap = false;
  for (let from = Number(firstHeight); from <= lastHeight; ) {
    const to = Math.min(Number(lastHeight), from + MAX_HASH_BLOCKS - 1);
    const blocks = await orNull(node.call(listTxHashes, { from, to }, options), 'HEIGHT_PRUNED');
    if (blocks === null) return 'pruned';
    if (blocks.length === 0) return hasGap ? 'pruned' : 'behind';
    for (const { height, hashes } of blocks) {
      if (hashes.includes(hash)) return BigInt(height);
      if (height !== from++) hasGap = true;
    }
  }
  return hasGap ? 'pruned' : 'absent';
}
