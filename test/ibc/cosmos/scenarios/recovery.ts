import assert from 'node:assert/strict';
import { clientStatus } from '../../../../actors/pocket/ibc-relayer/core/client.ts';
import { until } from '../../../support/command.ts';
import { cli, WAIT_LIMIT_MS } from '../cli.ts';
import { deliver, homebound, outbound, send, watchBalances } from '../leg.ts';
import { stepWithEach, type World } from '../world.ts';

/** Longer than the pause between two steps of a handshake on a busy machine. */
const TRUSTING_PERIOD = '45s';

export function testRecovery(world: World): Promise<void> {
  return stepWithEach(world, 'an expired client on Potoroo is recovered', async ({ potoroo, cosmos }) => {
    const link = await world.openLink(potoroo, cosmos, TRUSTING_PERIOD);
    const there = outbound(link.from(potoroo.user));
    const back = homebound(there);
    const { client } = there.from;
    await deliver(there, 50n);

    await until('the client expires', async () => clientStatus(await client.load()) === 'expired', WAIT_LIMIT_MS);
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
