import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import type { LocalnetReport } from '#local-network/report.ts';
import { isRunning } from '#runtime/io/files/process-identity.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import type { Span } from '#runtime/tracing/span.ts';
import { potoroo } from '#test/support/command.ts';
import { editConfig } from '#test/support/edit-config.ts';
import { eventually } from '#test/support/eventually.ts';
import { LocalNetwork } from '#test/support/networks/local-network.ts';

test('a local network stops on Ctrl-C, resumes where it stopped, and traces a transfer once a node records traces', {
  timeout: 600_000,
}, async (t) => {
  let network = LocalNetwork.quick(join(temporaryDirectory(), 'network'), '--validators', '2', '--no-relays');
  t.after(() => network.end());
  await network.allRunning();
  await network.reaches(1);
  const [sender, recipient] = network.accounts as [string, string];
  const send = (amount: string): Promise<{ hash: string; height: number }> =>
    network.json('account', 'send', sender, recipient, amount, '--wait');
  const trace = (hash: string) => potoroo('trace', hash, '--node', '1', '--json', '--dir', network.directory);
  const { hash } = await send('1upokt');
  assert.match((await trace(hash)).stderr, /TRACES_OFF.*trace_sample/);

  const pids = network.nodes.map(({ pid }) => pid!);
  const before = await network.height(1);
  assert.equal(await network.end('SIGINT'), 0, network.output);
  assert.deepEqual(pids.filter(isRunning), []);
  assert.match((await trace(hash)).stderr, /NODE_NOT_RUNNING/);

  editConfig(network.home(1), (config) => ({ ...config, telemetry: { trace_sample: 1 } }));
  network = new LocalNetwork(network.directory, '--json');
  await network.allRunning();
  const { hash: traced, height } = await send('2upokt');
  await network.reaches(height);
  // Spans are collected from each thread once a second, so they do not all appear together.
  await eventually(network, 'the trace of the transfer is complete', async () => {
    const { spans } = JSON.parse((await trace(traced)).stdout) as { spans: Span[] };
    const work = spans.map(({ actor, name }) => `${actor} ${name}`).join('\n');
    assert.match(work, /^consensus height$/m);
    assert.match(work, /^utility judged$/m);
    // A node does not execute its own proposal again.
    assert.match(work, /^utility (proposed|executed)$/m);
    assert.match(work, /^persistence committed$/m);
    assert.match(work, /^signer sign$/m);
  });

  await network.reaches(before + 3);
  assert.equal(await network.end('SIGINT'), 0, network.output);
  const report = JSON.parse(network.command.stdout) as LocalnetReport;
  assert.ok(report.height >= before + 3);
  assert.ok(report.state_hashes_equal);
});
