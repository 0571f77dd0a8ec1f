import assert from 'node:assert/strict';
import { getTransfer } from '#api/routes/ibc-transfers.ts';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { BIN, outputOf } from '#test/support/command.ts';
import { step } from '#test/support/step.ts';
import { WAIT_LIMIT_MS } from '../cli.ts';
import { outbound, send, watchBalances } from '../leg.ts';
import type { World } from '../world.ts';

const AMOUNT = 500n;

export async function testUpgrade({ network, pairs }: World): Promise<void> {
  const { chain } = network;
  const { links, potoroo, cosmos } = pairs[0]!;
  const legs = [potoroo, cosmos].map(({ user }) => outbound(links[0].from(user)));
  const watched = await Promise.all(legs.map(watchBalances));

  await step(`upgrade the nodes and activate version ${LATEST_VERSION}, with packets pending`, async () => {
    for (const leg of legs) await send(leg, AMOUNT);
    for (const number of chain.numbers) await chain.restartAs(number, 'shared');
    const upgrade = await chain.json(
      'governance',
      'upgrade',
      network.layout.ownerKey,
      String(LATEST_VERSION),
      'next',
      '--wait',
    );
    // Some rules apply from a version's second block.
    await chain.reaches(await chain.advanceTo(upgrade.activation_height + 1));
  });
  await step('the relayer delivers them on the same channel', async () => {
    await outputOf([process.execPath, BIN, 'ibc', 'relay', '--once', '--config', links[0].config], {
      timeout: WAIT_LIMIT_MS,
    });
    for (const assertChanges of watched) await assertChanges(-AMOUNT, AMOUNT);
    const packet = { channel_id: legs[0]!.from.channel, sequence: '1' };
    const { state, sent, settled } = await network.client.call(getTransfer, packet);
    assert.equal(state, 'delivered');
    assert.ok(sent?.hash && settled?.hash, 'the earlier release stored the transaction that sent it');
  });
}
