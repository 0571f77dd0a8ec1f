import assert from 'node:assert/strict';
import { test } from 'node:test';
import { localnetLayout, readStatus } from '#local-network/files.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { waitForHeight } from './heights.ts';
import { TestNetwork } from './test-network.ts';

test('a chain advances only when it is driven, and a wait for more fails', async (t) => {
  const network = await TestNetwork.start(temporaryDirectory(), { fullNodes: 1, mode: 'process' });
  try {
    await t.test('a killed node catches up, as in docs/internals/testing.md', async () => {
      await network.control('kill', 2);
      await network.advanceTo(20);
      await network.control('start', 2);
      await network.assertAgreement();
    });
    await assert.rejects(waitForHeight(network.client(1), 30, undefined, 1_000), /stayed at height 2\d .* short of 30/);
  } finally {
    await network.stop();
  }
});

test('a failed start names the cause, and leaves no node running', async () => {
  const directory = temporaryDirectory();
  const config = (number: number) => (number === 2 ? { signer: { key_file: 'absent.json' } } : {});
  await assert.rejects(TestNetwork.start(directory, { fullNodes: 1, config }), /node 2 did not start: .*absent.json/);
  const { pid, nodes } = readStatus(localnetLayout(directory));
  assert.deepEqual([pid, ...nodes.map(({ state }) => state)], [null, 'stopped', 'stopped']);
});
