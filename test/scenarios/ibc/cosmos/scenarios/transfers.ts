import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import { addressToHex } from '#sdk/client.ts';
import { deliver, homebound, type Leg, outbound, SHORT_TIMEOUT_MS, send, watchBalances } from '../leg.ts';
import { advancePast } from '../time.ts';
import { type Pair, stepWithEach, type World } from '../world.ts';

/** Go escapes some of these characters in JSON, and JavaScript does not. */
const MEMO = '{"note":"<a> & \\"b\\" ü \u2028 🦘"}';

export async function testTransfers(world: World): Promise<void> {
  await stepWithEach(world, 'both tokens arrive as vouchers', async (pair) => {
    for (const leg of legsOf(pair)) await deliver(leg, 1_000n, { memo: MEMO });
  });
  await stepWithEach(world, 'errors and timeouts refund tokens and vouchers, in both directions', async (pair) => {
    for (const leg of legsOf(pair)) await refund([leg, homebound(leg)]);
  });
  await stepWithEach(world, 'the vouchers return as the original tokens, also to a receiver in hex', async (pair) => {
    for (const leg of legsOf(pair).map(homebound)) {
      const { kind, address } = leg.to.user;
      await deliver(leg, 1_000n, { receiver: kind === 'potoroo' ? addressToHex(address) : address });
    }
  });
}

/** Each token uses one of the two links, so both links carry packets in both directions. */
function legsOf({ links, potoroo, cosmos }: Pair): Leg[] {
  return [outbound(links[0].from(potoroo.user)), outbound(links[1].from(cosmos.user))];
}

/** @param legs both directions of one link */
async function refund(legs: readonly [Leg, Leg]): Promise<void> {
  // Each leg watches the same two balances, so one of them is enough.
  const assertChanges = await watchBalances(legs[0]);
  for (const leg of legs) {
    // A valid address, but with the prefix of the wrong chain.
    await send(leg, 30n, { receiver: leg.from.user.address });
    await send(leg, 4n, { timeoutMs: SHORT_TIMEOUT_MS });
  }
  const timeoutNs = BigInt(Date.now() + SHORT_TIMEOUT_MS) * NS_PER_MS;
  await Promise.all(legs.map(({ to }) => advancePast(to, timeoutNs)));
  await assertChanges(-34n, -34n);
  await legs[0].link.relay({ received: 2, acknowledged: 2, timed_out: 2 });
  await assertChanges(0n, 0n);
}
