import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { until } from '#test/support/command.ts';
import { withDatabase } from '../../testing/earlier-rows.ts';
import { restore } from '../../testing/fixtures.ts';
import { advance, decide, type TestActor, testGenesis } from '../../testing/harness.ts';
import { suiteDatabases } from '../../testing/suite.ts';
import { findBalanceCheckpointFaults } from '../repair/check-history.ts';
import { rollBack } from '../repair/rollback.ts';

/** Enough changes for a checkpoint to be due. */
const MANY = 20_000;

/** Commits a block that sets the balances of `count` accounts from number `first` on. */
async function change(actor: TestActor, first: number, count: number): Promise<bigint> {
  const tip = await actor.ask.tip({});
  const accounts = Array.from({ length: count }, (_, index) => {
    const address = Buffer.alloc(20, 1);
    address.writeUInt32LE(first + index);
    return { address, amount: tip.height * BigInt(index) };
  });
  await decide(actor, { accounts });
  return tip.height + 1n;
}

const databases = await suiteDatabases();

test('a checkpoint from memory equals the stored history after a restart, a rollback and a snapshot restore', async () => {
  let actor = await databases.startActor({ schema: 'first' });
  const joined = await databases.startActor({ schema: 'joined' });
  const verify = async (one: TestActor, schema: string): Promise<void> => {
    // Checkpoints are considered when the tail is merged, which 16 commits cause.
    const height = await change(one, 1_000, MANY);
    for (let count = 0; count < 15; count++) await change(one, count, 1);
    const sql = databases.connect(schema);
    const written = () => sql`select from checkpoint where is_ready and height >= ${String(height)}`;
    await until('a checkpoint', async () => (await written()).length > 0);
    const faults = await withDatabase(databases.urlOf(schema), schema, (database) =>
      database.transaction(Number.POSITIVE_INFINITY, findBalanceCheckpointFaults),
    );
    assert.deepEqual(faults, []);
  };
  const restart = async (blocks: bigint): Promise<void> => {
    await actor.stop();
    const genesis = parseGenesis(testGenesis());
    if (blocks > 0n)
      await withDatabase(databases.urlOf('first'), 'first', (database) => rollBack(database, { blocks, genesis }));
    actor = await databases.startActor({ schema: 'first', interval: blocks > 0n ? 0 : 4 });
  };

  for (const first of [100, 150, 200]) await change(actor, first, 100);
  await restart(0n);
  // The snapshot of a block needs its child.
  for (let count = 0; count < 2; count++) await advance(actor);
  await restore(actor, joined, 4n);
  await verify(joined, 'joined');
  await verify(actor, 'first');
  await restart(19n);
  await verify(actor, 'first');
});
