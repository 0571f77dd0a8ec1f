import assert from 'node:assert/strict';
import type { Generation } from './generation.ts';
import type { Member } from './member.ts';
import type { Network } from './network.ts';
import type { Transactions } from './transactions.ts';
import { awaitProposal, readMisses } from './votes.ts';

/** Before protocol version 5, the chain by default slashes a validator that misses five blocks in a row. */
const MAX_MISSED_IN_A_ROW = 4;

/** Kills a sentry with SIGKILL, and checks that its validator keeps signing and proposing. */
export async function killSentry(
  network: Network,
  transactions: Transactions,
  generation: Generation,
  sentry: Member,
): Promise<void> {
  const { hidden, validators } = generation;
  const witness = validators[2];
  await network.until(`both sentries of ${hidden.name}`, async () => {
    const { peers } = (await hidden.client.getJson('/v1/health')) as { peers: number };
    return peers === generation.sentries.length;
  });
  const from = await network.topHeight();
  await sentry.process.kill();
  await Promise.all([
    awaitProposal(network, transactions, hidden),
    transactions.advanceTo(from + network.size.outageBlocks, [witness]),
  ]);
  const misses = await network.until('the signers', () => readMisses(witness, hidden, from));
  const timeline = misses.map((isMissed) => (isMissed ? 'x' : '.')).join('');
  console.log(`       blocks that ${hidden.name} signed (.) and missed (x): ${timeline}`);
  assert.ok(misses.length > MAX_MISSED_IN_A_ROW, 'too few blocks were read');
  assert.ok(!timeline.includes('x'.repeat(MAX_MISSED_IN_A_ROW + 1)), `${hidden.name} missed too many blocks in a row`);
  assert.ok(2 * misses.filter(Boolean).length <= misses.length, `${hidden.name} missed most blocks`);
}

/** Cuts the entry node off while it acknowledges transfers, and waits until it has caught up. */
export async function cutEntryLink(
  network: Network,
  generation: Generation,
  transactions: Transactions,
): Promise<void> {
  const { entry, entryLink, bridge } = generation;
  entryLink.cut();
  transactions.enterAt(bridge);
  const goal = (await network.topHeight()) + network.size.outageBlocks;
  await transactions.submit(entry);
  await transactions.advanceTo(goal, [bridge]);
  assert.ok(
    (await network.until('its height', () => entry.height())) < goal,
    `${entry.name} has another path to the network`,
  );
  entryLink.restore();
  await network.reach(goal, [entry]);
  transactions.enterAt(entry);
}
