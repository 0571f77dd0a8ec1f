import { step } from '#test/support/step.ts';
import { deliver, homebound, type Leg, outbound } from '../leg.ts';
import type { Route } from '../link.ts';
import type { Pair, World } from '../world.ts';

/** Tokens travel through two other chains and home again. The second Cosmos chain has ibc-go 10. */
export async function testThirdChain({ pairs, openLink }: World): Promise<void> {
  const [first, second] = pairs as [Pair, Pair];
  for (const [origin, target] of [
    [first, second],
    [second, first],
  ] as const) {
    await step(`uatom travels from ${origin.name} through Potoroo to ${target.name}, and home`, () =>
      travel([toPotoroo(origin), fromPotoroo(target, origin)]),
    );
  }
  await step('uACME travels through both Cosmos chains, reaches Potoroo as a voucher, and returns home', async () => {
    const between = await openLink(first.cosmos, second.cosmos);
    await travel([fromPotoroo(first, first), between.from(first.cosmos.user), toPotoroo(second)]);
  });
}

function toPotoroo({ links, cosmos }: Pair): Route {
  return links[0].from(cosmos.user);
}

/** The route to `target`, for the Potoroo user of `holder`. */
function fromPotoroo(target: Pair, holder: Pair): Route {
  const route = target.links[0].from(target.potoroo.user);
  return { ...route, from: { ...route.from, user: holder.potoroo.user } };
}

/** Sends the first user's own token along the routes, and then back along them. */
async function travel(routes: readonly Route[]): Promise<void> {
  const legs: Leg[] = [];
  for (const route of routes) legs.push(outbound(route, legs.at(-1)?.received));
  for (const leg of [...legs, ...legs.toReversed().map(homebound)]) await deliver(leg, 77n);
}
