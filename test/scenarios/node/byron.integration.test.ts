import assert from 'node:assert/strict';
import { createInterface } from 'node:readline';
import { it } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { ONE_THREAD_BIN, potorooOrThrow } from '#test/support/command.ts';
import { RunningProcess } from '#test/support/running-command.ts';

const LOCALNET = ['byron', 'localnet'];
const K = 5;
/** A loaded machine of two cores needs tens of seconds to start three nodes. */
const TIMEOUT_MS = 300_000;

it('Byron-era nodes take turns, and one that was offline for more than k blocks catches up', {
  timeout: TIMEOUT_MS,
}, async () => {
  const directory = temporaryDirectory();
  const run = (...parameters: string[]) => potorooOrThrow(...LOCALNET, ...parameters, '--dir', directory);
  const size = ['--nodes', '3', '--k', String(K), '--slot-ms', '300', '--slots', '120'];
  const command = [...LOCALNET, '--dir', directory, ...size, '--json'];
  const network = new RunningProcess([process.execPath, ONE_THREAD_BIN, ...command]);
  try {
    let killedAt: number | undefined;
    let isBack = false;
    for await (const line of createInterface(network.child.stderr!)) {
      const block = Number(/^slot .* block (\d+) /.exec(line)?.[1] ?? 0);
      if (killedAt === undefined && block >= 5) {
        // The second transfer waits until the first is in a block.
        for (const lovelace of ['5000000', '6000000']) await run('pay', '1', '2', lovelace, '--node', '3');
        await run('node', 'kill', '2');
        killedAt = block;
      } else if (killedAt !== undefined && !isBack && block > killedAt + 2 * K) {
        await run('node', 'start', '2');
        isBack = true;
      }
    }
    assert.equal(await network.exit, 0, network.output);
    assert(isBack, network.output);
    const { tips_equal, slots_of_others, payments, payments_lost } = JSON.parse(network.stdout);
    assert.deepEqual(
      { tips_equal, slots_of_others, payments_lost },
      { tips_equal: true, slots_of_others: [], payments_lost: 0 },
    );
    assert(payments > 0);
  } finally {
    await network.end('SIGINT');
  }
});
