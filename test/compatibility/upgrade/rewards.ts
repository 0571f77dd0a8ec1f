import assert from 'node:assert/strict';
import { toHex } from '#chain/encoding/hex.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { govern } from './commands.ts';
import { importClient } from './released-clients.ts';

const [RATE, TEN_PERCENT] = ['treasury_reward_ppm', '100000'];

/** Lets the treasury pay for staking. The client of a release then reads the rate, a block and its proposer's reward. */
export async function readRewardsWithRelease(network: TestNetwork, owner: string, checkout: string): Promise<void> {
  const client = new (await importClient(checkout)).Client(network.node(1).rpc_url);
  assert.equal((await client.params()).get(RATE), '0');
  const change = await govern(network, owner, 'change-parameter', RATE, `${TEN_PERCENT}ppm`);
  // The next block fills the reward pool, and the one after it pays from there.
  const height = BigInt(await network.advanceTo(change.height + 2, { via: 1 }));
  assert.equal((await client.params()).get(RATE), TEN_PERCENT);
  // Fees are a `block_reward` too.
  const treasuryAt = async (at: bigint) =>
    (await client.supply({ height: at })).pools.find(({ address }) => address === toHex(POOL_DAO))!.amount;
  assert.ok((await treasuryAt(height)) < (await treasuryAt(height - 1n)), 'the treasury pays');

  const { proposerAddr } = await client.block({ height });
  const { outputAddr: output } = (await client.actor('validator', proposerAddr, { height }))!;
  const reasons = new Set<string>();
  let sum = 0n;
  for await (const entry of client.balanceChanges({ address: output })) {
    if (entry.height !== height) continue;
    reasons.add(entry.reason);
    sum += entry.amount;
  }
  assert.deepEqual([reasons.has('block_reward'), reasons.has('relay_reward')], [true, false]);
  assert.equal(
    sum,
    (await client.balance(output, { height })) - (await client.balance(output, { height: height - 1n })),
  );
}
