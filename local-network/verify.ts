import type { BlockHashes } from '#api/routes/blocks.ts';
import { orNull } from '#runtime/errors.ts';
import { allBlockHashes, blockHashes } from '#sdk/node/block-hashes.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';

/** Every node keeps 16 blocks, and the chain goes on during the comparison. */
const PRUNED_BLOCKS = 8;

/** The result of comparing the chains of all nodes. */
export interface ChainVerification {
  /** Block hash and state hash are the same on all nodes at every height up to `height`. */
  readonly equal: boolean;
  /** The last height that was compared. */
  readonly height: number;
  /** Describes the difference. Empty if the chains are equal. */
  readonly difference: string;
  /** Accepted transactions that every node has exactly once. */
  readonly committed: number;
  /** Accepted transactions that some node has more than once. */
  readonly repeated: number;
  /** Times between consecutive blocks above `from`, ms. */
  readonly intervalsMs: readonly number[];
}

/**
 * Like `verifyChain`, but a node without the early blocks is compared only at the last heights, whose hashes cover the
 * whole chain.
 * @param seen how many of the accepted transactions were seen in blocks during the run. It counts if no node has all
 * blocks.
 */
export async function verifyNodes(
  clients: readonly NodeClient[],
  range: { from: number; to: number },
  { accepted, seen }: { accepted: readonly string[]; seen: number },
): Promise<ChainVerification> {
  const hasAll = await Promise.all(clients.map((client) => range.to < 1 || hasFirstBlock(client)));
  const archives = clients.filter((_, index) => hasAll[index]);
  if (archives.length === clients.length) return verifyChain(clients, range, accepted);
  const last = await verifyChain(clients, { ...range, first: Math.max(0, range.to - PRUNED_BLOCKS) }, []);
  if (!last.equal || archives.length === 0) return { ...last, committed: Math.min(seen, accepted.length) };
  return verifyChain(archives, range, accepted);
}

/**
 * Compares all nodes at every height from genesis, and checks that they contain the accepted transactions.
 * @param from intervals are measured above this height
 * @param to the last height
 * @param first the first height, if not genesis
 */
export async function verifyChain(
  clients: readonly NodeClient[],
  range: { from: number; to: number; first?: number },
  accepted: readonly string[],
): Promise<ChainVerification> {
  const found = clients.map(() => new Map<string, number>(accepted.map((hash) => [hash, 0])));
  const chains = clients.map((client) => allBlockHashes(client, range.first ?? 0, range.to));
  const intervalsMs: number[] = [];
  let height = -1;
  let difference = '';
  let previous: BlockHashes | undefined;
  try {
    while (difference === '') {
      const rows = await Promise.all(
        chains.map(async (chain) => (await chain.next()).value as BlockHashes | undefined),
      );
      if (rows.every((row) => row === undefined)) break;
      difference = differenceOf(rows, clients);
      if (difference !== '') break;
      const row = rows[0]!;
      height = row.height;
      rows.forEach((one, index) => {
        count(found[index]!, one!.hashes);
      });
      if (previous !== undefined && previous.height > range.from) {
        intervalsMs.push(row.timestamp_ms - previous.timestamp_ms);
      }
      previous = row;
    }
  } finally {
    await Promise.all(chains.map((chain) => chain.return(undefined)));
  }
  if (difference === '' && height < range.to) difference = `no node has the blocks from ${height + 1} to ${range.to}`;
  const times = (hash: string): number[] => found.map((one) => one.get(hash) ?? 0);
  return {
    equal: difference === '',
    height,
    difference,
    committed: accepted.filter((hash) => times(hash).every((n) => n === 1)).length,
    repeated: accepted.filter((hash) => times(hash).some((n) => n > 1)).length,
    intervalsMs,
  };
}

async function hasFirstBlock(client: NodeClient): Promise<boolean> {
  return (await orNull(blockHashes(client, 1, 1), 'HEIGHT_PRUNED'))?.length === 1;
}

function count(found: Map<string, number>, hashes: readonly string[]): void {
  for (const hash of hashes) {
    const before = found.get(hash);
    if (before !== undefined) found.set(hash, before + 1);
  }
}

function differenceOf(rows: readonly (BlockHashes | undefined)[], clients: readonly NodeClient[]): string {
  const first = rows.find((row) => row !== undefined)!;
  for (const [index, row] of rows.entries()) {
    const { url } = clients[index]!;
    if (row === undefined || row.height !== first.height) return `${url} has no block ${first.height}`;
    if (row.block_hash !== first.block_hash) return `${url} has a different block ${first.height}`;
    if (row.state_hash !== first.state_hash) return `${url} has a different state after block ${first.height}`;
  }
  return '';
}
