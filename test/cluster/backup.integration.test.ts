import assert from 'node:assert/strict';
import { readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { homeLayout } from '../../actors/home-layout.ts';
import { lockHome } from '../../cli/process/lock.ts';
import { potoroo, potorooJson } from '../support/command.ts';
import { InProcessNetwork } from '../support/networks/in-process-network.ts';
import { step } from '../support/step.ts';

const LOAD_TPS = 20;
const RESTORED = 4;

/** A validator with the embedded server loses its database, and then its safety record. */
test('a backup taken under load', async (t) => {
  const network = await InProcessNetwork.start(LOAD_TPS, undefined, { loaded: 2 });
  t.after(() => network.stop());
  const { home } = network.entries[RESTORED - 1]!;
  const directory = join(dirname(home), 'backup');

  const run = (...parameters: string[]) => potorooJson(...parameters, '--home', home);
  const refuses = async (code: string): Promise<void> => {
    const { stderr } = await potoroo('db', 'restore', directory, '--home', home);
    assert.match(stderr, new RegExp(`error ${code}`));
  };
  /** The nodes of this process do not lock their homes, which is how commands tell that a node runs. */
  const besideNode = async <T>(work: () => Promise<T>): Promise<T> => {
    const release = await lockHome(homeLayout(home));
    return work().finally(release);
  };
  const catchUpAndVote = async (): Promise<void> => {
    const top = await network.top();
    await network.startNode(RESTORED);
    await network.until('it signs again', async () => (await run('signer', 'status')).height > top + 1);
  };

  await network.until('transfers are committed', () => network.driver.figures().committed > LOAD_TPS);
  const backup = await besideNode(() => run('db', 'backup', '--out', directory));
  const file = `${directory}.gz`;
  const compressed = await besideNode(() => run('db', 'backup', '--compress', '--out', file));
  assert.deepEqual(await potorooJson('db', 'verify-backup', file), compressed);
  await network.reaches(backup.height + 3);

  await step('replaces neither the chain of a running node nor that of a stopped one', async () => {
    await besideNode(() => refuses('HOME_IN_USE'));
    await network.stopNode(RESTORED);
    await refuses('DATABASE_NOT_EMPTY');
  });

  await step('restores to a node that passes the check, keeps its safety record, catches up and votes', async () => {
    const { file } = await run('signer', 'status');
    const record = readFileSync(file);
    rmSync(join(home, 'database'), { recursive: true });
    assert.deepEqual(await run('db', 'restore', directory), backup);
    const { sound, height, transactions } = await run('db', 'check');
    assert.deepEqual([sound, height, transactions > 0], [true, backup.height, true]);
    assert.deepEqual(readFileSync(file), record);
    await catchUpAndVote();
  });

  await step(
    'is refused without a safety record, until the validator is barred from the heights that it may have signed',
    async () => {
      await network.stopNode(RESTORED);
      const { height: signed } = await run('signer', 'status');
      network.wipe(RESTORED);
      rmSync(join(home, 'signer'), { recursive: true });
      await refuses('RESTORE_SIGNER_UNSAFE');
      await network.reaches(signed - 1, network.clients.slice(0, 1));
      const { floor } = await run('signer', 'accept', '--sole-signer', '--height', String(await network.top()));
      assert.ok(floor >= signed);
      assert.deepEqual(await run('db', 'restore', file), compressed);
      await catchUpAndVote();
      await network.settle();
      assert.equal((await besideNode(() => run('db', 'check'))).sound, true);
      for (const { log } of network.entries)
        assert.doesNotMatch(readFileSync(log, 'utf8'), /double-signed|SIGNER_RECORD_STALE/);
    },
  );
});
