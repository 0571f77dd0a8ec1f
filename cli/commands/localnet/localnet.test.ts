import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { parseGenesis } from '../../../actors/pocket/chain/genesis/parse-genesis.ts';
import { loadConfig } from '../../../config/load.ts';
import { createChaosPlan } from '../../../local-network/chaos/plan.ts';
import { sendNodeCommand } from '../../../local-network/control.ts';
import { type LocalnetStatus, localnetLayout, readStatus } from '../../../local-network/files.ts';
import { prepareNetwork } from '../../../local-network/setup/network.ts';
import { hasCode } from '../../../runtime/errors.ts';
import { homeLayout } from '../../../runtime/files/home-layout.ts';
import { until } from '../../../test/support/command.ts';
import { editConfig } from '../../../test/support/edit-config.ts';

const RUNNER = fileURLToPath(new URL('../../../test/support/run-localnet.js', import.meta.url));

let directory: string;
before(() => {
  directory = mkdtempSync(join(tmpdir(), 'potoroo-net-'));
});
after(() => rmSync(directory, { recursive: true, force: true }));

function isAlive(pid: number | null): boolean {
  try {
    return pid !== null && process.kill(pid, 0);
  } catch {
    return false;
  }
}

/** Runs a network of stand-in nodes in a process of its own. */
async function run(dir: string, ...options: string[]) {
  const layout = localnetLayout(dir);
  // Two nodes show everything that four do.
  if (!existsSync(layout.status)) await prepareNetwork(layout, { validators: 2, databaseUrl: undefined });
  const child = spawn(process.execPath, [RUNNER, dir, ...options], { stdio: ['ignore', 'pipe', 'pipe'] });
  const output = { stdout: '', stderr: '' };
  child.stdout.on('data', (chunk) => {
    output.stdout += chunk;
  });
  child.stderr.on('data', (chunk) => {
    output.stderr += chunk;
  });
  const exit = once(child, 'close').then(([code]) => code as number);
  const running = (): Promise<LocalnetStatus> =>
    until('all nodes run', () => {
      const status = readStatus(layout);
      return status.nodes.every((node) => node.state === 'running') && status;
    });
  return { child, output, exit, layout, running };
}

/** Removes the peer id that each address must end in. */
function unpinned(addresses: readonly string[]): (string | undefined)[] {
  return addresses.map((address) => /^(.*)\/p2p\/12D3KooW\w+$/.exec(address)?.[1]);
}

describe('the directory of a local network', () => {
  it('is made on first use and kept afterwards', async () => {
    const layout = localnetLayout(join(directory, 'kept'));
    const made = await prepareNetwork(layout, { validators: 3, databaseUrl: undefined });
    assert.equal(made.nodes.length, 3);
    const genesis = parseGenesis(readFileSync(join(layout.home(1), 'genesis.json'), 'utf8'));
    assert.equal(genesis.validators.length, 3);
    assert.ok(genesis.accounts.length > 100);
    const config = loadConfig(layout.home(2));
    assert.equal(config.rpc.port, made.nodes[1]!.ports.rpc);
    assert.deepEqual(
      unpinned(config.p2p.peers),
      [0, 2].map((index) => made.nodes[index]!.p2p_address),
    );
    assert.equal(statSync(layout.status).mode & 0o777, 0o600);
    const again = await prepareNetwork(layout, { validators: undefined, databaseUrl: undefined });
    assert.deepEqual(again, made);
  });

  it('accepts genesis entries for a new network, and explains invalid ones', async () => {
    const genesis = join(directory, 'entries.json');
    const make = (entries: string, name = 'refused') => {
      writeFileSync(genesis, entries);
      return prepareNetwork(localnetLayout(join(directory, name)), { validators: 1, databaseUrl: undefined, genesis });
    };
    for (const entries of ['{', '[]', '{"chain_id": "mine"}']) {
      await assert.rejects(make(entries), (error) => hasCode(error, 'LOCALNET_GENESIS'), entries);
    }
    await assert.rejects(make('{"leader_election": "dice"}'), (error) => hasCode(error, 'GENESIS_INVALID'));
    const drawn = await make('{"leader_election": "sortition", "vote_weight": "stake"}', 'drawn');
    const made = parseGenesis(readFileSync(join(drawn.nodes[0]!.home, 'genesis.json'), 'utf8'));
    assert.deepEqual([made.leaderElection, made.voteWeight], ['sortition', 'stake']);
    await assert.rejects(make('{}', 'drawn'), (error) => hasCode(error, 'LOCALNET_MISMATCH'));
  });

  it('has a fisherman from protocol version 2, which samples other services only on request', async () => {
    const options = { validators: 1, databaseUrl: undefined, services: { '0021': 'http://127.0.0.1:1' } };
    const [current, old] = [localnetLayout(join(directory, 'current')), localnetLayout(join(directory, 'old'))];
    const sampled = () => Object.keys(loadConfig(current.home(1)).fisherman.services);
    await prepareNetwork(current, options);
    assert.deepEqual(sampled(), ['0001']);
    await prepareNetwork(current, { ...options, sampled: ['0021'] });
    assert.deepEqual(sampled().sort(), ['0001', '0021']);
    await assert.rejects(prepareNetwork(current, { ...options, sampled: ['0022'] }), { code: 'USAGE' });
    await prepareNetwork(old, { ...options, protocolVersion: 1 });
    assert.equal(loadConfig(old.home(1)).fisherman.enabled, false);
  });

  it('has only validators when relays are disabled, and stays that way', async () => {
    const layout = localnetLayout(join(directory, 'plain'));
    const none = { validators: 2, databaseUrl: undefined, relays: false };
    const made = await prepareNetwork(layout, none);
    assert.equal(made.relays, undefined);
    const genesis = parseGenesis(readFileSync(join(layout.home(1), 'genesis.json'), 'utf8'));
    assert.deepEqual([genesis.servicers, genesis.applications], [[], []]);
    assert.equal(loadConfig(layout.home(1)).servicer.enabled, false);
    assert.deepEqual(await prepareNetwork(layout, { validators: undefined, databaseUrl: undefined }), made);
    const served = localnetLayout(join(directory, 'kept'));
    await assert.rejects(prepareNetwork(served, { ...none, validators: undefined }), (error) =>
      hasCode(error, 'LOCALNET_MISMATCH'),
    );
  });

  it('replaces a port that is now in use, in every configuration', async () => {
    const layout = localnetLayout(join(directory, 'busy'));
    const made = await prepareNetwork(layout, { validators: 2, databaseUrl: undefined });
    const taken = createServer().listen(made.nodes[0]!.ports.p2p, '127.0.0.1');
    await once(taken, 'listening');
    const again = await prepareNetwork(layout, { validators: undefined, databaseUrl: undefined });
    taken.close();
    assert.notEqual(again.nodes[0]!.ports.p2p, made.nodes[0]!.ports.p2p);
    assert.deepEqual(unpinned(loadConfig(layout.home(2)).p2p.peers), [again.nodes[0]!.p2p_address]);
  });

  it('keeps configuration edits, except for the ports, peers and databases that it manages', async () => {
    const layout = localnetLayout(join(directory, 'edited'));
    const made = await prepareNetwork(layout, { validators: 2, databaseUrl: undefined });
    const home = homeLayout(layout.home(1));
    const remote = `/ip4/127.0.0.1/tcp/1/p2p/12D3KooWK99VoVxNE7XzyBwXEzW7xhK7Gpv85r9F3V3fyKSUKPH5`;
    editConfig(home, (config) => ({
      ...config,
      signer: { remote },
      rpc: { ...config.rpc, port: 1, host: '0.0.0.0' },
      p2p: { ...config.p2p, peers: [] },
    }));
    await prepareNetwork(layout, { validators: undefined, databaseUrl: undefined });
    const { signer, rpc, p2p } = loadConfig(layout.home(1));
    assert.deepEqual([signer.remote, rpc.host], [remote, '0.0.0.0']);
    assert.deepEqual([rpc.port, unpinned(p2p.peers)], [made.nodes[0]!.ports.rpc, [made.nodes[1]!.p2p_address]]);
    writeFileSync(home.config, '{"version": 1,');
    await assert.rejects(prepareNetwork(layout, { validators: undefined, databaseUrl: undefined }), (error) =>
      hasCode(error, 'CONFIG_UNREADABLE'),
    );
    assert.equal(readFileSync(home.config, 'utf8'), '{"version": 1,', 'it is left for repair');
  });

  it('rejects options that differ from those it was created with', async () => {
    const layout = localnetLayout(join(directory, 'kept'));
    await assert.rejects(prepareNetwork(layout, { validators: 4, databaseUrl: undefined }), (error) =>
      hasCode(error, 'LOCALNET_MISMATCH'),
    );
    assert.throws(
      () => readStatus(localnetLayout(join(directory, 'absent'))),
      (error) => hasCode(error, 'LOCALNET_MISSING'),
    );
  });

  it('gives every node its own schema on one server', async () => {
    const layout = localnetLayout(join(directory, 'server'));
    await prepareNetwork(layout, { validators: 2, databaseUrl: 'postgresql://u:p@127.0.0.1/d' });
    const schemas = [1, 2].map((number) => loadConfig(layout.home(number)).database.schema);
    assert.equal(new Set(schemas).size, 2);
  });
});

describe('a running local network', () => {
  it('exits after the requested blocks, with one line of JSON', async () => {
    const { output, exit } = await run(join(directory, 'blocks'), '--blocks', '5', '--json');
    assert.equal(await exit, 0, output.stderr);
    const lines = output.stdout.trim().split('\n');
    assert.equal(lines.length, 1);
    const report = JSON.parse(lines[0]!);
    assert.equal(report.state_hashes_equal, true);
    assert.deepEqual(report.block_interval_ms, { p50: 100, p99: 100 });
    assert.equal(report.actor_restarts, 2);
    assert.equal(report.rss_mb, 50);
  });

  it('fails when the chains differ', async () => {
    const layout = localnetLayout(join(directory, 'fork'));
    await prepareNetwork(layout, { validators: 2, databaseUrl: undefined });
    writeFileSync(join(layout.home(2), 'fork'), '');
    const { output, exit } = await run(layout.directory, '--blocks', '2', '--json');
    assert.equal(await exit, 1);
    assert.equal(JSON.parse(output.stdout).state_hashes_equal, false);
    assert.match(output.stderr, /GUARANTEE_BROKEN: the chains differ: .* has a different block 0/);
  });

  it('restarts a node that crashed, but not one that the user stopped', async () => {
    const { child, output, exit, layout, running } = await run(join(directory, 'steered'));
    const first = (await running()).nodes[0]!;
    process.kill(first.pid!, 'SIGKILL');
    const second = await until('the node runs again', () => {
      const node = readStatus(layout).nodes[0]!;
      return node.state === 'running' && node.pid !== first.pid && node;
    });
    assert.match(output.stdout, /node 1 exited \(SIGKILL\)/);
    await sendNodeCommand(layout, { action: 'kill', node: 1 });
    assert.equal(readStatus(layout).nodes[0]!.state, 'stopped');
    assert.equal(isAlive(second.pid), false);
    await assert.rejects(sendNodeCommand(layout, { action: 'stop', node: 7 }), (error) =>
      hasCode(error, 'NODE_NUMBER'),
    );
    await sendNodeCommand(layout, { action: 'start', node: 1 });
    assert.equal(readStatus(layout).nodes[0]!.state, 'running');
    assert.equal(statSync(readStatus(layout).control!).mode & 0o777, 0o600);
    const pids = readStatus(layout).nodes.map((node) => node.pid);
    child.kill('SIGINT');
    // A second one, as npm sends it.
    child.kill('SIGINT');
    assert.equal(await exit, 0, output.stderr);
    assert.deepEqual(pids.map(isAlive), [false, false]);
    assert.equal(readStatus(layout).pid, null);
    await assert.rejects(sendNodeCommand(layout, { action: 'stop', node: 1 }), (error) =>
      hasCode(error, 'LOCALNET_NOT_RUNNING'),
    );
  });

  it('stops its nodes when it is killed, and can be started again', async () => {
    const { child, exit, running, layout } = await run(join(directory, 'killed'));
    const { nodes } = await running();
    child.kill('SIGKILL');
    await exit;
    await until('the end of the nodes', () => nodes.every((node) => !isAlive(node.pid)));
    const again = await run(layout.directory, '--blocks', '1');
    assert.equal(await again.exit, 0, again.output.stderr);
  });

  it('stops the nodes that chaos suspended, and prints how to reproduce the run', async () => {
    let seed = 0;
    while (createChaosPlan('nodes', 2, seed).acts.next().value.by !== 'SIGSTOP') seed++;
    const options = ['--chaos', 'nodes', '--seed', String(seed), '--blocks', '1000'];
    const { child, output, exit, running } = await run(join(directory, 'suspended'), ...options);
    const { nodes } = await running();
    const states = (): string[] =>
      nodes.map(({ pid }) => spawnSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' }).stdout);
    await until('a suspended node', () => states().some((state) => state.startsWith('T')));
    child.kill('SIGINT');
    assert.equal(await exit, 1);
    assert.deepEqual(states(), ['', '']);
    assert.match(output.stdout, new RegExp(`to repeat this chaos run: --chaos nodes --seed ${seed} on 2 validators`));
  });

  it('still runs the final check when chaos is interrupted', async () => {
    const { child, output, exit } = await run(join(directory, 'chaotic'), '--chaos', 'actors', '--seed', '1');
    await until('a node serves again', () => /chaos 1: .* serving again/.test(output.stdout));
    child.kill('SIGINT');
    assert.equal(await exit, 0, output.stderr);
    assert.match(output.stdout, /blocks and states equal on 2 nodes/);
    assert.match(output.stdout, /all checks passed/);
  });

  it('runs, controls, checks and reports sentries and full nodes', async () => {
    const layout = localnetLayout(join(directory, 'public'));
    await prepareNetwork(layout, { validators: 1, sentries: true, fullNodes: 1, databaseUrl: undefined });
    const { child, output, exit, running } = await run(layout.directory, '--json');
    await running();
    await until('the introduction', () =>
      output.stderr.includes('1 validator, 2 sentries and 1 full node are running'),
    );
    await sendNodeCommand(layout, { action: 'kill', node: 4 });
    assert.equal(readStatus(layout).nodes[3]!.state, 'stopped');
    writeFileSync(join(layout.home(4), 'fork'), '');
    await sendNodeCommand(layout, { action: 'start', node: 4 });
    child.kill('SIGINT');
    assert.equal(await exit, 1, output.stderr);
    const { validators, sentries, full_nodes, state_hashes_equal } = JSON.parse(output.stdout);
    assert.deepEqual([validators, sentries, full_nodes, state_hashes_equal], [1, 2, 1, false]);
  });

  it('cannot be started twice in one directory', async () => {
    const first = await run(join(directory, 'twice'));
    await first.running();
    const second = await run(join(directory, 'twice'));
    assert.equal(await second.exit, 1);
    assert.match(second.output.stderr, /HOME_IN_USE/);
    first.child.kill('SIGTERM');
    assert.equal(await first.exit, 0);
  });

  it('reports why a node does not start, and exits', async () => {
    const layout = localnetLayout(join(directory, 'failing'));
    await prepareNetwork(layout, { validators: 2, databaseUrl: undefined });
    writeFileSync(join(layout.home(2), 'fail'), 'port 1 is in use');
    const { output, exit } = await run(layout.directory);
    assert.equal(await exit, 1);
    assert.match(output.stderr, /NODE_START_FAILED: node 2: PORT_BUSY: port 1 is in use/);
    // Of a defect it cannot tell, but its log has it.
    rmSync(join(layout.home(2), 'fail'));
    writeFileSync(join(layout.home(2), 'crash'), 'no such library');
    const again = await run(layout.directory);
    assert.equal(await again.exit, 1);
    assert.match(again.output.stderr, /node 2: exited \(exit code 1\): Error: no such library; see .*node\.log/);
  });
});
