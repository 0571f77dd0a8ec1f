// @own-process: it changes the environment.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { localnetLayout } from '#local-network/files.ts';
import type { Machine } from '#runtime/io/process/machine.ts';
import { environmentOf, LARGE_MACHINE, SMALL_MACHINE } from '#runtime/testing/machines.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { BATCH_TRANSFERS, commitBatch } from '#test/support/checks/signature-pool.ts';
import { seedsIn } from '#test/support/networks/account-seeds.ts';
import { LocalNetwork } from '#test/support/networks/local-network.ts';

/** The built product on the smallest and the largest machine, which take other paths than the one that runs the test. */

function startOn(machine: Machine): LocalNetwork {
  // The network inherits the environment as it is at this moment.
  Object.assign(process.env, environmentOf(machine));
  return LocalNetwork.quick(join(temporaryDirectory(), 'net'), '--validators', '1', '--no-fisherman');
}

const EXTREMES = [
  { name: 'small', machine: SMALL_MACHINE, pooled: 0, heapLimitMb: 128 },
  { name: 'large', machine: LARGE_MACHINE, pooled: BATCH_TRANSFERS, heapLimitMb: 1_024 },
];

describe('a node commits transfers and serves relays without a restart', { concurrency: true }, () => {
  for (const { name, machine, pooled, heapLimitMb } of EXTREMES) {
    it(`on a ${name} machine`, async (t) => {
      const network = startOn(machine);
      t.after(() => network.end());
      await network.reaches(1);
      const node = network.node(1);
      assert.equal(await commitBatch(node, seedsIn(localnetLayout(network.directory).accounts)[0]!, pooled), pooled);
      await network.until('a relay is answered', async () => (await network.relay()) === 200);

      const metrics = await (await fetch(`${node.metrics_url}/metrics`)).text();
      const [, limit] = /^potoroo_thread_memory_bytes\{(?=.*"heap_limit")(?=.*"p2p").*\} (\d+)$/m.exec(metrics)!;
      assert.equal(Number(limit), heapLimitMb * 2 ** 20);
      const { actors } = await network.query<{ actors: { restarts: number }[] }>(1, '/v1/node/actors');
      assert.deepEqual(new Set(actors.map(({ restarts }) => restarts)), new Set([0]));
      const logged = JSON.parse(/^.*"msg":"machine".*$/m.exec(readFileSync(node.log, 'utf8'))![0]);
      assert.deepEqual([logged.cores, logged.wasm === 'plain'], [machine.cores, machine.wasm === 'plain']);
    });
  }
});
