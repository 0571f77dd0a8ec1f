import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { createChaosPlan } from '#local-network/chaos/plan.ts';
import { sendNodeCommand } from '#local-network/control.ts';
import { type LocalnetLayout, localnetLayout, type NodeStatus, readStatus } from '#local-network/files.ts';
import { type NetworkOptions, prepareNetwork } from '#local-network/setup/network.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { BIN, bundledProgram, until } from '#test/support/command.ts';
import { RunningProcess } from '#test/support/running-command.ts';

const RUNNER = bundledProgram('run-localnet');

function isAlive(pid: number | null): boolean {
  try {
    return pid !== null && process.kill(pid, 0);
  } catch {
    return false;
  }
}

/** Two nodes show everything that four do. */
async function create(options: NetworkOptions = { validators: 2 }): Promise<LocalnetLayout> {
  const layout = localnetLayout(temporaryDirectory());
  await prepareNetwork(layout, options);
  return layout;
}

/** Runs a network of stand-in nodes in a process of its own. */
function run({ directory }: LocalnetLayout, ...options: string[]): RunningProcess {
  return new RunningProcess([process.execPath, RUNNER, directory, ...options]);
}

function untilRunning(layout: LocalnetLayout): Promise<NodeStatus[]> {
  return until('all nodes run', () => {
    const { nodes } = readStatus(layout);
    return nodes.every((node) => node.state === 'running') && nodes;
  });
}

it('hides the URLs among its arguments from the list of processes', () => {
  const printTitle = "data:text/javascript,process.on('exit', () => console.log(process.title))";
  for (const option of ['--service', '--database-url']) {
    const words = ['--import', printTitle, BIN, 'localnet', '--dir', temporaryDirectory(), option, 'invalid'];
    assert.equal(spawnSync(process.execPath, words, { encoding: 'utf8' }).stdout, 'potoroo localnet\n');
  }
});

describe('a running local network', () => {
  it('exits after the requested blocks, with one line of JSON', async () => {
    const network = run(await create(), '--blocks', '5', '--json');
    assert.equal(await network.exit, 0, network.output);
    const lines = network.stdout.trim().split('\n');
    assert.equal(lines.length, 1);
    const report = JSON.parse(lines[0]!);
    assert.equal(report.state_hashes_equal, true);
    assert.deepEqual(report.block_interval_ms, { p50: 100, p99: 100 });
    assert.equal(report.actor_restarts, 2);
    assert.equal(report.rss_mb, 50);
  });

  it('fails when the chains differ', async () => {
    const layout = await create();
    writeFileSync(join(layout.home(2), 'fork'), '');
    const network = run(layout, '--blocks', '2', '--json');
    assert.equal(await network.exit, 1);
    assert.equal(JSON.parse(network.stdout).state_hashes_equal, false);
    assert.match(network.output, /GUARANTEE_BROKEN: the chains differ: .* has a different block 0/);
  });

  it('restarts a node that crashed, but not one that the user stopped', async () => {
    const layout = await create();
    const network = run(layout);
    const first = (await untilRunning(layout))[0]!;
    process.kill(first.pid!, 'SIGKILL');
    const second = await until('the node runs again', () => {
      const node = readStatus(layout).nodes[0]!;
      return node.state === 'running' && node.pid !== first.pid && node;
    });
    assert.match(network.stdout, /node 1 exited \(SIGKILL\)/);
    await sendNodeCommand(layout, { action: 'kill', node: 1 });
    assert.equal(readStatus(layout).nodes[0]!.state, 'stopped');
    assert.equal(isAlive(second.pid), false);
    await assert.rejects(sendNodeCommand(layout, { action: 'stop', node: 7 }), { code: 'NODE_NUMBER' });
    await sendNodeCommand(layout, { action: 'start', node: 1 });
    assert.equal(readStatus(layout).nodes[0]!.state, 'running');
    assert.equal(statSync(readStatus(layout).control!).mode & 0o777, 0o600);
    const pids = readStatus(layout).nodes.map((node) => node.pid);
    network.child.kill('SIGINT');
    // A second one, as npm sends it.
    assert.equal(await network.end('SIGINT'), 0, network.output);
    assert.deepEqual(pids.map(isAlive), [false, false]);
    assert.equal(readStatus(layout).pid, null);
    await assert.rejects(sendNodeCommand(layout, { action: 'stop', node: 1 }), { code: 'LOCALNET_NOT_RUNNING' });
  });

  it('stops its nodes when it is killed, and can be started again', async () => {
    const layout = await create();
    const network = run(layout);
    const nodes = await untilRunning(layout);
    await network.end('SIGKILL');
    await until('the end of the nodes', () => nodes.every((node) => !isAlive(node.pid)));
    const again = run(layout, '--blocks', '1');
    assert.equal(await again.exit, 0, again.output);
  });

  it('stops the nodes that chaos suspended, and prints how to reproduce the run', async () => {
    let seed = 0;
    while (createChaosPlan('nodes', 2, seed).acts.next().value.by !== 'SIGSTOP') seed++;
    const options = ['--chaos', 'nodes', '--seed', String(seed), '--blocks', '1000'];
    const layout = await create();
    const network = run(layout, ...options);
    const nodes = await untilRunning(layout);
    const states = (): string[] =>
      nodes.map(({ pid }) => spawnSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' }).stdout);
    await until('a suspended node', () => states().some((state) => state.startsWith('T')));
    assert.equal(await network.end('SIGINT'), 1);
    assert.deepEqual(states(), ['', '']);
    assert.match(network.stdout, new RegExp(`to repeat this chaos run: --chaos nodes --seed ${seed} on 2 validators`));
  });

  it('still runs the final check when chaos is interrupted', async () => {
    const network = run(await create(), '--chaos', 'actors', '--seed', '1');
    await until('a node serves again', () => /chaos 1: .* serving again/.test(network.stdout));
    assert.equal(await network.end('SIGINT'), 0, network.output);
    assert.match(network.stdout, /blocks and states equal on 2 nodes/);
    assert.match(network.stdout, /all checks passed/);
  });

  it('runs, controls, checks and reports sentries and full nodes', async () => {
    const layout = await create({ validators: 1, sentries: true, fullNodes: 1 });
    const network = run(layout, '--json');
    await untilRunning(layout);
    await until('the introduction', () =>
      network.output.includes('1 validator, 2 sentries and 1 full node are running'),
    );
    await sendNodeCommand(layout, { action: 'kill', node: 4 });
    assert.equal(readStatus(layout).nodes[3]!.state, 'stopped');
    writeFileSync(join(layout.home(4), 'fork'), '');
    await sendNodeCommand(layout, { action: 'start', node: 4 });
    assert.equal(await network.end('SIGINT'), 1, network.output);
    const { validators, sentries, full_nodes, state_hashes_equal } = JSON.parse(network.stdout);
    assert.deepEqual([validators, sentries, full_nodes, state_hashes_equal], [1, 2, 1, false]);
  });

  it('cannot be started twice in one directory', async () => {
    const layout = await create();
    const first = run(layout);
    await untilRunning(layout);
    const second = run(layout);
    assert.equal(await second.exit, 1);
    assert.match(second.output, /HOME_IN_USE/);
    assert.equal(await first.end(), 0);
  });

  it('reports why a node does not start, and exits', async () => {
    const layout = await create();
    writeFileSync(join(layout.home(2), 'fail'), 'port 1 is in use');
    const network = run(layout);
    assert.equal(await network.exit, 1);
    assert.match(network.output, /NODE_START_FAILED: node 2: PORT_BUSY: port 1 is in use/);
    // A node cannot report a crash, so the reason comes from its log.
    rmSync(join(layout.home(2), 'fail'));
    writeFileSync(join(layout.home(2), 'crash'), 'no such library');
    const again = run(layout);
    assert.equal(await again.exit, 1);
    assert.match(again.output, /node 2: exited \(exit code 1\): Error: no such library; see .*node\.log/);
  });
});
