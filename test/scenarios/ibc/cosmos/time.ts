/** A chain's time is that of its latest block, so on an idle chain nothing times out or expires. */
import { setTimeout as sleep } from 'node:timers/promises';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import { until } from '#test/support/command.ts';
import type { End } from './link.ts';

/** Waits for this time, and then gives the chain of this end a later block. */
export async function advancePast({ client, user }: End, timeNs: bigint): Promise<void> {
  await sleep(Math.max(0, Number(timeNs / NS_PER_MS) - Date.now()));
  await until(`a later block on ${user.chain}`, async () => {
    await user.advance();
    return (await client.host.head()).timeNs > timeNs;
  });
}
