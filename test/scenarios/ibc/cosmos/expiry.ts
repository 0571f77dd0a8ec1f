import assert from 'node:assert/strict';
import { clientStatus, expiryNs } from '#actors/pocket/ibc-relayer/core/client.ts';
import { withShortTrust } from '../support/short-trust.ts';
import { deliver, type Leg, outbound } from './leg.ts';
import type { End, Party } from './link.ts';
import { advancePast } from './time.ts';
import type { World } from './world.ts';

/** Opens a link whose client on `host` expires soon, and delivers uPOKT over it. Returns the leg that they took. */
export function openShortLived(
  { openLink, abandoned }: World,
  host: Party,
  other: Party,
  amount: bigint,
): Promise<Leg> {
  return withShortTrust(async (periodSeconds) => {
    const link = await openLink(host, other, `${periodSeconds}s`);
    const leg = outbound(link.from((host.user.kind === 'potoroo' ? host : other).user));
    await deliver(leg, amount).catch((error: unknown) => {
      abandoned.add(leg.from.channel);
      throw error;
    });
    return leg;
  });
}

export async function expireClient(end: End): Promise<void> {
  await advancePast(end, expiryNs(await end.client.load()));
  assert.equal(clientStatus(await end.client.load()), 'expired');
}
