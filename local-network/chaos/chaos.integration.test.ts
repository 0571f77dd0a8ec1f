import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { checkCrashPlan, crashActors } from '#load/observer/crashes.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { bundledProgram, until } from '#test/support/command.ts';
import { localnetLayout } from '../files.ts';
import { Localnet } from '../localnet.ts';
import { prepareNetwork } from '../setup/network.ts';
import { Chaos, type ChaosOptions } from './chaos.ts';
import { type ChaosMode, createChaosPlan } from './plan.ts';
import { ChaosRecorder } from './recorder.ts';

/** Chaos on stand-in nodes: real processes and sockets. test/scenarios/node runs it on real nodes. */

const SCRIPT = bundledProgram('stand-in-node');
/** On a loaded two-core machine, a second of work can take tens of seconds. */
const LIMIT_MS = 60_000;

const networks: Localnet[] = [];
after(() => Promise.all(networks.map((network) => network.stop())));

async function startNetwork(): Promise<Localnet> {
  const layout = localnetLayout(temporaryDirectory());
  const status = await prepareNetwork(layout, { validators: 2 });
  const network = new Localnet(layout, status, { script: SCRIPT, note: () => undefined });
  networks.push(network);
  await network.start();
  return network;
}

function startChaos(network: Localnet, mode: ChaosMode, options: Partial<ChaosOptions> = {}) {
  const lines: string[] = [];
  const print = (text: string): void => void lines.push(text);
  const chaos = new Chaos(network, { mode, seed: 7, print, pauseMs: 1, limitMs: LIMIT_MS, ...options });
  return { chaos, lines };
}

/** The state of a process: `T` if it is suspended, and empty if it has exited. */
function stateOf(pid: number): string {
  return spawnSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' }).stdout.trim();
}

describe('chaos', () => {
  it('kills every kind of actor, and counts the restarts', async () => {
    const network = await startNetwork();
    const { chaos, lines } = startChaos(network, 'actors');
    await until('coverage', () => chaos.covered);
    await chaos.finish();
    const { seed, actor_kills, node_kills, by, recovery_ms } = chaos.figures;
    assert.equal(seed, 7);
    assert.equal(node_kills, 0);
    assert.ok(actor_kills >= 10);
    assert.equal(lines.length, actor_kills);
    assert.match(lines[0]!, /^chaos 1: node [12] \w+ by \w+, serving again after \d+ ms, 20 ms after it crashed$/);
    assert.equal(
      Object.values(by).reduce((sum, times) => sum + times),
      actor_kills,
    );
    assert.deepEqual(recovery_ms.p2p, { p50: 20, p99: 20, max: 20 });
    assert.equal(Object.keys(recovery_ms).length, 7);
    await network.countRestarts();
    assert.equal(network.actorRestarts, actor_kills);
    assert.equal(network.nodeRestarts, 0);
  });

  it('under load, kills the named actors on the nodes in turn, and stops at one that fails', async () => {
    const nodes = (await startNetwork()).status.nodes.map(({ home }, index) => ({ name: `node ${index + 1}`, home }));
    const plan = { nodes, actors: ['p2p', 'rpc', 'signer', 'typo', 'utility'] };
    await assert.rejects(checkCrashPlan(plan), { code: 'ACTOR_UNKNOWN' });
    const crashes = await crashActors(plan, { from_s: 5, seconds: 0.1 });
    assert.deepEqual(
      crashes.map(({ node, actor, recovery_ms }) => `${node} ${actor} ${recovery_ms}`),
      ['node 1 p2p 20', 'node 2 rpc 20', 'node 1 signer 20', 'node 2 typo null'],
    );
    assert.ok(crashes.every(({ at_s }) => at_s > 5));
  });

  it('kills and suspends nodes, and keeps the counts of killed nodes', async () => {
    const network = await startNetwork();
    await Promise.all([1, 2].map((number) => network.member(number).observer.admin.kill('p2p', 'throw')));
    const { chaos, lines } = startChaos(network, 'nodes');
    await until('coverage', () => chaos.covered);
    await chaos.finish();
    const { node_kills, by } = chaos.figures;
    assert.ok((by.SIGSTOP ?? 0) >= 1);
    assert.equal(node_kills, (by.SIGKILL ?? 0) + (by.SIGTERM ?? 0));
    assert.equal(network.nodeRestarts, node_kills);
    assert.match(lines.join('\n'), /^chaos \d: node \d by SIGSTOP for [3-6]\.\d s, following again after [\d.]+ m?s$/m);
    // Both restarts were counted by processes that may have exited since.
    await network.countRestarts();
    assert.equal(network.actorRestarts, 2);
  });

  it('fails with its observations when something does not recover', async () => {
    const network = await startNetwork();
    for (const { home } of network.status.nodes) writeFileSync(join(home, 'stubborn'), '');
    const { chaos } = startChaos(network, 'actors', { limitMs: 1_000 });
    const error = await chaos.failed;
    assert.equal(error.code, 'CHAOS_NOT_RECOVERED');
    assert.match(error.message, /^chaos 1: node \d (\w+) by \w+: .* 1 s, last seen: \1 is waiting; seed 7/);
    await assert.rejects(chaos.finish(), { code: 'CHAOS_NOT_RECOVERED' });
  });

  it('leaves no node suspended, whichever way it ends', async () => {
    const network = await startNetwork();
    const pids = network.status.nodes.map(({ pid }) => pid!);
    const isSuspended = (): boolean => pids.some((pid) => stateOf(pid).startsWith('T'));
    const seed = seedOfSuspension();
    const first = startChaos(network, 'nodes', { seed });
    await until('a suspension', isSuspended);
    first.chaos.abort();
    await until('its end', () => !isSuspended());
    const second = startChaos(network, 'nodes', { seed });
    await until('a suspension', isSuspended);
    await network.stop();
    assert.deepEqual(pids.map(stateOf), ['', '']);
    second.chaos.abort();
  });
});

/** A seed whose plan begins with a suspension. */
function seedOfSuspension(): number {
  for (let seed = 0; ; seed++) if (createChaosPlan('nodes', 2, seed).acts.next().value.by === 'SIGSTOP') return seed;
}

describe('chaos statistics', () => {
  it('count by fault, and measure by actor', () => {
    const recorder = new ChaosRecorder(9);
    for (const ms of [10, 30, 20.4]) recorder.actorHit('rpc', 'loop', ms);
    recorder.actorHit('signer', 'exit', 5);
    recorder.nodeHit('SIGSTOP', 100);
    recorder.nodeHit('SIGKILL', 900);
    assert.equal(
      JSON.stringify(recorder.figures()),
      '{"seed":9,"actor_kills":4,"node_kills":1,"by":{"loop":3,"exit":1,"SIGSTOP":1,"SIGKILL":1},"recovery_ms":' +
        '{"signer":{"p50":5,"p99":5,"max":5},"rpc":{"p50":20,"p99":30,"max":30},"node":{"p50":100,"p99":900,"max":900}}}',
    );
  });
});
