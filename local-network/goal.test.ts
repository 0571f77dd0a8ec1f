import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { homeLayout } from '#config/home-layout.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { localnetLayout } from './files.ts';
import { goalOf, untilGoal } from './goal.ts';
import { prepareNetwork } from './setup/network.ts';

test('a chain is stalled only two minutes after its empty-block interval', async (t) => {
  const status = await prepareNetwork(localnetLayout(temporaryDirectory()), { validators: 1 });
  const file = homeLayout(status.nodes[0]!.home).genesis;
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), empty_block_interval_ms: 600_000 }));
  let minutes = 0;
  t.mock.method(performance, 'now', () => minutes * 60_000);
  const runWithBlockEvery = (intervalMinutes: number): Promise<void> => {
    minutes = 0;
    const heights = async () => [Math.floor(++minutes / intervalMinutes)];
    const network = { status, heights, allRunning: true, slowdown: 0 };
    return untilGoal(network, undefined, goalOf({ blocks: 2 }, 0), t.signal);
  };
  await runWithBlockEvery(12);
  await assert.rejects(runWithBlockEvery(14), { code: 'CHAIN_STALLED', message: /for 720 s/ });
});
