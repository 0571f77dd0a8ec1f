import assert from 'node:assert/strict';
import type { Chain } from '#actors/pocket/ibc-relayer/core/chain.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { step } from '#test/support/step.ts';
import { deliver, outbound } from '../leg.ts';
import type { Network } from '../network.ts';
import { storedHeights, submitUpdate } from '../updates.ts';
import { stepWithEach, type World } from '../world.ts';

/** The validator with most of the stake unstakes. ibc-go refuses an update that skips this, so the relayer bisects. */
export async function testValidatorChange(world: World): Promise<void> {
  const { links, potoroo } = world.pairs[0]!;
  const lastHeight = await step('the validator with 10/12 of the stake unstakes', () =>
    unstakeFirst(world.network, links[0].from(potoroo.user).from.client.host),
  );
  await stepWithEach(world, 'the relayer bisects, and the link survives', async ({ links, potoroo, cosmos }) => {
    const leg = outbound(links[0].from(potoroo.user));
    const { client } = leg.to;
    const { latest } = await client.load();
    const signedHeader = await client.source.latestHeader();
    const validatorSet = await client.source.validators(signedHeader.header.height);
    await assert.rejects(
      submitUpdate(client, latest.height, { signedHeader, validatorSet }),
      /insufficient voting power/,
    );

    await deliver(leg, 5n);
    assert.ok((await storedHeights(client)).includes(lastHeight), 'the client skipped the change');
    await deliver(outbound(links[0].from(cosmos.user)), 5n);
  });
}

/** Returns the last height that validator 1 signs, once a later checkpoint is complete. */
async function unstakeFirst(network: Network, chain: Chain): Promise<bigint> {
  const { path, address } = await network.validatorKey(1);
  const isSigner = async (height: bigint): Promise<boolean> =>
    (await chain.validators(height)).validators.some((validator) => toHex(validator.address) === address);
  let height = BigInt((await network.submit('validator', 'unstake', path)).height);
  const hasLeft = async (): Promise<boolean> => !(await isSigner((await chain.latestHeader()).header.height));
  await network.chain.advanceUntil('a checkpoint of the new validators', hasLeft);
  while (await isSigner(height + 1n)) height++;
  return height;
}
