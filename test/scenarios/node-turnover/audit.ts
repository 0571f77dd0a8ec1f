import assert from 'node:assert/strict';
import type { BlockHashes } from '#api/routes/blocks.ts';
import type { Member } from './member.ts';
import type { Network } from './network.ts';

/** Returns the archive's chain. It must be complete, and match the blocks and states of every node that ever ran. */
export async function assertOneHistory(network: Network, archive: Member): Promise<BlockHashes[]> {
  await network.reach(await network.topHeight());
  const chains = new Map(network.retiredChains);
  for (const member of network.running) {
    chains.set(member, await network.until(`the blocks of ${member.name}`, () => member.readChain()));
  }
  assert.equal(chains.size, network.members.length);
  const top = Math.max(...[...chains.values()].map((chain) => chain.at(-1)!.height));
  await network.reach(top, [archive]);
  const history = await archive.readChain();
  assert.deepEqual(
    history.slice(0, top + 1).map(({ height }) => height),
    Array.from({ length: top + 1 }, (_, height) => height),
    'the archive lacks blocks',
  );
  for (const [{ name }, chain] of chains) {
    for (const block of chain) assert.deepEqual(block, history[block.height], `block ${block.height} of ${name}`);
  }
  return history;
}

/** The transactions that the chain does not have exactly once, with the number of times that it has them. */
export function findMiscounted(chain: readonly BlockHashes[], hashes: readonly string[]): [string, number][] {
  const counts = new Map(hashes.map((hash) => [hash, 0]));
  for (const hash of chain.flatMap((block) => block.hashes)) {
    if (counts.has(hash)) counts.set(hash, counts.get(hash)! + 1);
  }
  return [...counts].filter(([, count]) => count !== 1);
}
