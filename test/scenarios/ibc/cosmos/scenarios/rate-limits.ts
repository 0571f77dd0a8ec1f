import assert from 'node:assert/strict';
import { deliver, homebound, type Leg, outbound, send, watchBalances } from '../leg.ts';
import type { Network } from '../network.ts';
import { stepWithEach, type World } from '../world.ts';

/** ibc-go refunds tokens beyond an inflow limit, and `ibc transfer` refuses uPOKT beyond an outflow limit. */
export async function testRateLimits(world: World): Promise<void> {
  const { network } = world;
  await stepWithEach(world, 'uatom beyond the inflow limit is refunded', async ({ links, cosmos }) => {
    const leg = outbound(links[1].from(cosmos.user));
    await withLimit(network, leg, () => exceedInflow(leg));
    await deliver(homebound(leg), 60n);
  });
  await stepWithEach(world, 'our token leaves and returns only within its limits', async ({ links, potoroo }) => {
    const leg = outbound(links[0].from(potoroo.user));
    await withLimit(network, homebound(leg), async () => {
      await deliver(leg, 200n);
      await assert.rejects(
        send(leg, 1n),
        new RegExp(`lets only 0 ${leg.sent.path} leave now\\. Send less, or wait about`),
      );
      await exceedInflow(homebound(leg));
    });
    await deliver(homebound(leg), 140n);
  });
}

/** Of two transfers to Potoroo, only the first fits. */
async function exceedInflow(leg: Leg): Promise<void> {
  const assertChanges = await watchBalances(leg);
  await deliver(leg, 60n);
  await send(leg, 41n);
  await assertChanges(-101n, 60n);
  await leg.link.relay({ received: 1, acknowledged: 1 });
  await assertChanges(-60n, 60n);
}

/** @param leg leads to Potoroo */
export async function withLimit(network: Network, { to, received }: Leg, run: () => Promise<void>): Promise<void> {
  const token = [network.layout.ownerKey, to.channel, '--denom', received.path];
  const unit = received.path.includes('/') ? '' : network.tokenPath;
  const limits = ['--max-inflow', `100${unit}`, '--max-outflow', `200${unit}`];
  await network.submit('governance', 'set-rate-limit', ...token, ...limits);
  try {
    await run();
  } finally {
    await network.submit('governance', 'remove-rate-limit', ...token);
  }
}
