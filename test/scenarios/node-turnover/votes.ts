import assert from 'node:assert/strict';
import type { Member } from './member.ts';
import type { Network } from './network.ts';
import type { Transactions } from './transactions.ts';

/** The API's largest page, and more blocks than any outage of the scenario lasts. */
const PAGE_BLOCKS = 100;

/** A block of `/v1/query/blocks`. */
interface BlockLine {
  readonly height: number;
  readonly proposer: string;
  /** Null until the next block is committed. */
  readonly missed: readonly string[] | null;
}

/** The latest blocks above a height, oldest first. */
async function blocksAbove(witness: Member, height: number): Promise<BlockLine[]> {
  const page = await witness.client.postJson('/v1/query/blocks', { page: 1, per_page: PAGE_BLOCKS });
  const { blocks } = page as { blocks: BlockLine[] };
  return blocks.filter((block) => block.height > height).sort((a, b) => a.height - b.height);
}

/** Waits for a new block by this validator, which proves that it exchanges messages with a quorum both ways. */
export async function awaitProposal(network: Network, transactions: Transactions, validator: Member): Promise<void> {
  const from = await network.topHeight();
  for (;;) {
    const height = await transactions.advance();
    const blocks = await network.until(`the blocks of ${validator.name}`, () => blocksAbove(validator, from));
    if (blocks.some(({ proposer }) => proposer === validator.signer.address)) return;
    assert.ok(height < from + PAGE_BLOCKS, `${validator.name} proposed no block from height ${from} to ${height}`);
  }
}

/** For each block above a height, whether the chain counts it as missed by the validator. */
export async function readMisses(witness: Member, validator: Member, height: number): Promise<boolean[]> {
  const blocks = await blocksAbove(witness, height);
  return blocks.flatMap(({ missed }) => (missed === null ? [] : missed.includes(validator.signer.address)));
}
