import assert from 'node:assert/strict';
import { test } from 'node:test';
import { queryValue, startReplicaPair } from '../../actors/pocket/persistence/testing/replica.ts';
import { InProcessNetwork } from '../support/in-process-network.ts';

test('after a failover to a lagging standby, a validator reloads, syncs the missing blocks and votes again', async (t) => {
  const pair = await startReplicaPair();
  let stopNetwork = (): Promise<void> => Promise.resolve();
  t.after(() => stopNetwork().finally(() => pair.stop()));
  let nodes = 0;
  // With two validators no block is decided without the first one, which uses the pair.
  const network = await InProcessNetwork.start(
    0,
    (config) => (nodes++ === 0 ? { ...config, database: { ...config.database, url: pair.url } } : config),
    { validators: 2, genesis: { empty_block_interval_ms: 500 } },
  );
  stopNetwork = () => network.stop();
  await pair.detachStandby();
  await network.goesOn(4);
  await pair.failOver();
  await network.goesOn(3);
  await network.agrees([]);
  const persistence = network.victim.status().find(({ name }) => name === 'persistence');
  assert.equal(persistence?.lastDeath?.code, 'DATABASE_DIVERGED');
  assert.equal(await queryValue(pair.standbyUrl, 'select count(*) = max(height) + 1 from block'), true);
  assert.equal(
    await queryValue(pair.standbyUrl, "select count(*)::int from v_transactions where message_type like '%Double%'"),
    0,
  );
});
