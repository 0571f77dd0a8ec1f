import assert from 'node:assert/strict';
import { readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { potoroo, potorooJson } from '#test/support/command.ts';
import { wipeHome } from '#test/support/edit-config.ts';
import { WITH_OUTAGES } from '#test/support/networks/chain-driver.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import { step } from '#test/support/step.ts';

const LOAD = { transfers: 20 };
const RESTORED = 4;

/** A validator with the embedded server loses its database, and then its safety record. */
test('a backup taken under load', async (t) => {
  const network = await TestNetwork.start(temporaryDirectory(), { validators: 4, genesis: WITH_OUTAGES });
  t.after(() => network.stop());
  const { home } = network.node(RESTORED);
  const directory = join(dirname(home), 'backup');

  const run = (...parameters: string[]) => potorooJson(...parameters, '--home', home);
  const refuses = async (code: string): Promise<void> => {
    const { stderr } = await potoroo('db', 'restore', directory, '--home', home);
    assert.match(stderr, new RegExp(`error ${code}`));
  };
  const catchUpAndVote = async (): Promise<void> => {
    const top = await network.height(1);
    await network.control('start', RESTORED);
    await network.reaches(await network.advanceTo(top + 2));
    await network.advanceUntil('it signs again', async () => (await run('signer', 'status')).height > top + 1);
  };

  await network.advance(1, LOAD);
  await network.assertAgreement();
  const backup = await network.advanceDuring(run('db', 'backup', '--out', directory), LOAD);
  const file = `${directory}.gz`;
  const compressed = await network.advanceDuring(run('db', 'backup', '--compress', '--out', file), LOAD);
  assert.deepEqual(await potorooJson('db', 'verify-backup', file), compressed);
  await network.reaches(await network.advanceTo(backup.height + 3));

  await step('replaces neither the chain of a running node nor that of a stopped one', async () => {
    await refuses('HOME_IN_USE');
    await network.control('stop', RESTORED);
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
      await network.control('stop', RESTORED);
      const { height: signed } = await run('signer', 'status');
      wipeHome(home);
      rmSync(join(home, 'signer'), { recursive: true });
      await refuses('RESTORE_SIGNER_UNSAFE');
      await network.reaches(signed - 1, [1]);
      const { floor } = await run('signer', 'accept', '--sole-signer', '--height', String(await network.height(1)));
      assert.ok(floor >= signed);
      assert.deepEqual(await run('db', 'restore', file), compressed);
      await catchUpAndVote();
      await network.assertAgreement();
      assert.equal((await run('db', 'check')).sound, true);
      for (const { log } of network.nodes)
        assert.doesNotMatch(readFileSync(log, 'utf8'), /double-signed|SIGNER_RECORD_STALE/);
    },
  );
});
