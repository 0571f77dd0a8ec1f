import { listBlocks } from '#api/routes/blocks.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';

/** The node without a relay role. */
export const RELEASED_NODE = 4;
/** The API's largest page. */
const PAGE_BLOCKS = 100;

export async function hasProposedAbove(network: TestNetwork, least: number, number = RELEASED_NODE): Promise<boolean> {
  const { blocks } = await network.client(1).call(listBlocks, { per_page: PAGE_BLOCKS, sort: 'desc' });
  return blocks.some(({ height, proposer }) => height > least && proposer === network.node(number).address);
}

/** Advances the chain until a node has proposed a new block. */
export async function awaitProposal(network: TestNetwork, number = RELEASED_NODE): Promise<void> {
  const height = await network.height(1);
  await network.advanceUntil(`a block of node ${number}`, () => hasProposedAbove(network, height, number));
}
