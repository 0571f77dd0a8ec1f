import assert from 'node:assert/strict';
import { test } from 'node:test';
import { indexAllAddresses, queueAllAddresses } from '#actors/pocket/persistence/io/history/account-history.ts';
import { fillEarlierTotals, findTotalFault } from '#actors/pocket/persistence/io/history/account-totals.ts';
import { writeBalanceCheckpoint } from '#actors/pocket/persistence/io/history/balance-checkpoints.ts';
import { rollBack } from '#actors/pocket/persistence/io/repair/rollback.ts';
import { suiteDatabases } from '#actors/pocket/persistence/testing/suite.ts';
import { healthyPeers, nodesOfEachTest } from '#actors/pocket/rpc/testing/node.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { until } from '#test/support/command.ts';
import { pruneAll } from '#test/support/real-ledger.ts';
import { SyntheticChain } from './synthetic-chain.ts';

const databases = await suiteDatabases();
const startNode = nodesOfEachTest();

test('the supply of every height is recorded, also after an upgrade, a rollback and pruning', async () => {
  const chain = new SyntheticChain(1_500);
  const { genesis } = chain;
  let actor = await databases.startActor({ genesis });
  const [sql, database] = [databases.connect(), databases.open()];
  const node = await startNode(healthyPeers(), {}, databases.url);
  // The first block has two pages of balances.
  await chain.extend(actor, 1, 1_200);
  await chain.extend(actor, 23, 2);
  await writeBalanceCheckpoint(database, 9n);
  await actor.stop();
  const sums =
    await sql`select h::text as height, (select sum(amount) from accounts_at(h)) as amount from generate_series(0, 24) h`;
  const recorded = async () => [...(await sql`select * from account_total order by height`)];
  const supplyAt = async (height: number) => (await node.query('supply', { height })).accounts.amount;
  assert.deepEqual([await recorded(), await supplyAt(5)], [[...sums], sums[5]!.amount]);

  await sql`update account_total set amount = 1 where height = 5`;
  assert.deepEqual([await supplyAt(5), await database.longTransaction((tx) => findTotalFault(tx, 0n, 24n))], ['1', 5n]);

  // As the migration leaves it.
  await sql`delete from account_total`;
  assert.equal(await supplyAt(5), sums[5]!.amount);
  actor = await databases.startActor({ genesis });
  await until('the earlier totals', async () => (await recorded())[0]?.height === '0');
  await actor.stop();
  assert.deepEqual(await recorded(), [...sums]);

  // A step can stop in a pause, and reaches back only to the nearest checkpoint.
  await sql`delete from account_total where height < 24`;
  const fill = (pause: () => Promise<void>) => fillEarlierTotals((work) => database.run(Infinity, work), pause);
  await assert.rejects(
    fill(() => Promise.reject(new Error('stopping'))),
    /stopping/,
  );
  for (const checkpoint of [9, 0]) {
    await fill(() => Promise.resolve());
    assert.deepEqual(await recorded(), sums.slice(checkpoint));
  }

  await rollBack(database, { blocks: 2n, genesis: parseGenesis(genesis) });
  const blocksFrom = Number(await pruneAll(databases.url, 'potoroo', genesis));
  assert.deepEqual(await recorded(), sums.slice(blocksFrom - 1, -2));
});

test('indexing the addresses of a large genesis continues where it stopped', async () => {
  const actor = await databases.startActor({ genesis: new SyntheticChain(9_500).genesis, schema: 'many' });
  const [sql, database] = [databases.connect('many'), databases.open('many')];
  await until('all addresses', async () => (await sql`select from address_queue`).length === 0);
  await actor.stop();
  const [row] = await sql`select max(address) as last from address`;
  const takeAll = async (): Promise<number> => (await sql`delete from address`).count;
  assert.equal(await takeAll(), 9_500);

  await database.longTransaction(queueAllAddresses);
  await sql.unsafe(`alter table address add constraint stop check (address <> '${row!.last}')`);
  await assert.rejects(database.run(Infinity, indexAllAddresses));
  assert.equal(await takeAll(), 9_000);
  await sql`alter table address drop constraint stop`;
  await database.run(Infinity, indexAllAddresses);
  assert.equal(await takeAll(), 500);
});
