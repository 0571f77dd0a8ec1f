import assert from 'node:assert/strict';
import { cli } from '../cli.ts';
import { expireClient, openShortLived } from '../expiry.ts';
import { deliver, homebound, send, watchBalances } from '../leg.ts';
import { stepWithEach, type World } from '../world.ts';

export function testRecovery(world: World): Promise<void> {
  return stepWithEach(world, 'an expired client on Potoroo is recovered', async ({ potoroo, cosmos }) => {
    const there = await openShortLived(world, potoroo, cosmos, 50n);
    const { link } = there;
    const back = homebound(there);
    const { client } = there.from;

    await expireClient(there.from);
    assert.equal(await link.clientStatus(there.from), 'expired');
    await assert.rejects(send(there, 1n), /IBC_CLIENT_EXPIRED/);
    const assertChanges = await watchBalances(back);
    await send(back, 50n);
    await assert.rejects(link.relay({}), /IBC_CLIENT_EXPIRED.*IBC_RELAY_STUCK/s);
    await assertChanges(-50n, 0n);

    const chains = [potoroo.user.chain, cosmos.user.chain];
    const substitute = await cli<{ client: string }>('ibc', 'create-client', ...chains, '--config', link.config);
    await world.network.submit('ibc', 'recover', client.id, substitute.client, '--from', world.network.layout.ownerKey);
    assert.equal(await link.clientStatus(there.from), 'active');
    await link.relay({ received: 1, acknowledged: 1 });
    await assertChanges(-50n, 50n);
    await deliver(there, 1n);
  });
}
