import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { it } from 'node:test';
import { BIN, potoroo } from '../support/command.ts';

const LOCALNET = ['byron', 'localnet'];
const K = 5;
/** A loaded machine of two cores needs tens of seconds to start three nodes. */
const TIMEOUT_MS = 300_000;

it('Byron-era nodes take turns, and one that was offline for more than k blocks catches up', {
  timeout: TIMEOUT_MS,
}, async () => {
  const directory = mkdtempSync(join(tmpdir(), 'potoroo-byron-net-'));
  const node = async (action: string): Promise<void> => {
    const { code, stderr } = await potoroo(...LOCALNET, 'node', action, '2', '--dir', directory);
    assert.equal(code, 0, stderr);
  };
  const size = ['--nodes', '3', '--k', String(K), '--slot-ms', '300', '--slots', '120'];
  const network = spawn(process.execPath, [BIN, ...LOCALNET, '--dir', directory, ...size, '--json']);
  const exit = once(network, 'exit');
  let answer = '';
  network.stdout.on('data', (text) => {
    answer += text;
  });
  try {
    const seen: string[] = [];
    let killedAt: number | undefined;
    let isBack = false;
    for await (const line of createInterface(network.stderr)) {
      seen.push(line);
      const block = Number(/^slot .* block (\d+) /.exec(line)?.[1] ?? 0);
      if (killedAt === undefined && block >= 5) {
        // The second transfer waits until the first is in a block.
        for (const lovelace of ['5000000', '6000000']) {
          const { code, stderr } = await potoroo(
            ...LOCALNET,
            'pay',
            '1',
            '2',
            lovelace,
            '--node',
            '3',
            '--dir',
            directory,
          );
          assert.equal(code, 0, stderr);
        }
        await node('kill');
        killedAt = block;
      } else if (killedAt !== undefined && !isBack && block > killedAt + 2 * K) {
        await node('start');
        isBack = true;
      }
    }
    const [code] = await exit;
    assert.equal(code, 0, seen.join('\n'));
    assert(isBack, seen.join('\n'));
    const { tips_equal, slots_of_others, payments, payments_lost } = JSON.parse(answer);
    assert.deepEqual(
      { tips_equal, slots_of_others, payments_lost },
      { tips_equal: true, slots_of_others: [], payments_lost: 0 },
    );
    assert(payments > 0);
  } finally {
    network.kill('SIGINT');
    await exit;
    rmSync(directory, { recursive: true, force: true });
  }
});
