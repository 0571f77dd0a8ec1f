/**
 * `npm run storm -- [--blows 40] [--seed S] [--load 20] [--own]`
 *
 * A crash test of the database. Four nodes run under load while nodes and PostgreSQL servers are killed with SIGKILL and blocks are
 * rolled back. It passes if every accepted transaction is committed once, all chains agree, no key signed twice, and
 * `potoroo db check` finds no damage.
 *
 * With `--own`, all nodes share one external server that has unfavourable default settings.
 */
import { randomInt } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { type TestServer, testServer } from '../../actors/pocket/persistence/testing/harness.ts';
import { HOSTILE_SETTINGS } from '../../actors/pocket/persistence/testing/hostile-settings.ts';
import { localnetLayout } from '../../cli/commands/localnet/files.ts';
import { Localnet } from '../../cli/commands/localnet/localnet.ts';
import { prepareNetwork } from '../../cli/commands/localnet/network.ts';
import { isSettled } from '../../cli/load/transaction-tracker.ts';
import { loadConfig } from '../../config/load.ts';
import { homeLayout } from '../../runtime/files/home-layout.ts';
import { loadOn } from '../support/checks/load.ts';
import { SafetyWatch } from '../support/checks/safety-watch.ts';
import { BIN, potoroo, until } from '../support/command.ts';
import { type PlannedFault, planFaults } from './plan.ts';

const NODES = 4;
/** Keeps seeds short enough to retype. */
const SEEDS = 1_000_000;
/** Generous, because one machine runs all four nodes. */
const RECOVERY_MS = 180_000;
const LOOK_MS = 20;
/** New blocks are committed while the heights are being read. */
const MAX_LAG_BLOCKS = 2;

const { values: flags } = parseArgs({
  options: {
    blows: { type: 'string', default: '40' },
    seed: { type: 'string', default: String(randomInt(SEEDS)) },
    /** Transactions per second. */
    load: { type: 'string', default: '20' },
    own: { type: 'boolean', default: false },
  },
});
const report = (text: string): void => void process.stderr.write(`${text}\n`);

/** The process ID of a home's embedded server. */
function readServerPid(home: string): number {
  const { data } = JSON.parse(readFileSync(join(home, 'database', 'place.json'), 'utf8')) as { data: string };
  return Number.parseInt(readFileSync(join(data, 'postmaster.pid'), 'utf8'), 10);
}

/** False if the server has not restarted since the previous fault. */
function killServer(pidOf: () => number): boolean {
  try {
    return process.kill(pidOf(), 'SIGKILL');
  } catch {
    return false;
  }
}

async function injectFault(network: Localnet, own: TestServer | null, fault: PlannedFault): Promise<void> {
  const { node } = network.member(fault.node);
  const { home } = node.status;
  if (fault.kind === 'server') {
    await until('a server to kill', () => killServer(() => own?.embedded.pid ?? readServerPid(home)));
  } else if (fault.kind === 'node') {
    await node.kill();
    await node.start();
  } else {
    await node.stop();
    const height = Math.max(0, ...(await network.heights()).map((one) => one ?? 0));
    const blocks = String(Math.max(1, Math.min(fault.blocks, height - MAX_LAG_BLOCKS)));
    const { code, stderr } = await potoroo('rollback', '--home', home, '--blocks', blocks);
    if (code !== 0) throw new Error(`rollback of ${blocks} blocks on node ${fault.node}: ${stderr}`);
    await node.start();
  }
}

/** Waits until all nodes have caught up and the chain has advanced. */
async function waitForRecovery(network: Localnet): Promise<void> {
  const before = Math.max(0, ...(await network.heights()).map((height) => height ?? 0));
  const follow = async (): Promise<boolean> => {
    const heights = (await network.heights()).map((height) => height ?? -1);
    return Math.min(...heights) >= Math.max(before + 1, Math.max(...heights) - MAX_LAG_BLOCKS);
  };
  await until('all nodes follow the chain', follow, RECOVERY_MS);
}

/** Runs the test and returns the violated guarantees. */
async function runCrashTest(directory: string, own: TestServer | null): Promise<string[]> {
  const layout = localnetLayout(directory);
  const status = await prepareNetwork(layout, { validators: NODES, databaseUrl: own?.url, relays: false });
  const network = new Localnet(layout, status, { script: BIN, note: report });
  const lastResort = (): void => network.killNow();
  process.once('exit', lastResort);
  try {
    await network.start();
    await waitForRecovery(network);
    const records = status.nodes.map(({ home }) => loadConfig(home).signer.record_file);
    const watches = records.map((file) => new SafetyWatch(file, LOOK_MS));
    const load = loadOn(
      layout,
      status.nodes.map(({ rpc_url }) => rpc_url),
      Number(flags.load),
    );
    await load.start();
    for (const [index, fault] of planFaults(Number(flags.seed), Number(flags.blows), NODES).entries()) {
      await sleep(fault.afterMs);
      const { kind, node } = fault;
      report(`${index + 1}: ${kind} ${node}${kind === 'rollback' ? ` by ${fault.blocks} blocks` : ''}`);
      // Other nodes must have the blocks that are rolled back. The other faults may overlap.
      if (kind === 'rollback') await waitForRecovery(network);
      await injectFault(network, own, fault);
    }
    await waitForRecovery(network);
    load.halt();
    await until('all that was accepted is committed', () => isSettled(load.figures()), RECOVERY_MS);
    const accepted = load.acceptedHashes();
    const { difference, committed, repeated, height } = await network.verify(0, accepted);
    for (const watch of watches) watch.stop();
    await network.stop();
    report(`height ${height}, ${accepted.length} transactions accepted`);
    const checks = await Promise.all(
      status.nodes.map(({ home }) => potoroo('db', 'check', '--home', homeLayout(home).home)),
    );
    return [
      ...(difference === '' ? [] : [`the chains differ: ${difference}`]),
      ...(committed === accepted.length ? [] : [`${accepted.length - committed} accepted transactions are missing`]),
      ...(repeated === 0 ? [] : [`${repeated} transactions are committed twice`]),
      ...watches.flatMap(({ contradictions }) => contradictions.map((place) => `signed twice: ${place}`)),
      ...checks.filter(({ code }) => code !== 0).map(({ stdout, stderr }) => stdout + stderr),
    ];
  } finally {
    await network.stop();
    process.off('exit', lastResort);
  }
}

report(`seed ${flags.seed}`);
const directory = mkdtempSync(join(tmpdir(), 'potoroo-storm-'));
const own = flags.own ? await testServer(HOSTILE_SETTINGS) : null;
const broken = await runCrashTest(directory, own).finally(() => own?.stop());
for (const what of broken) report(what);
report(broken.length === 0 ? 'passed: no transaction was lost and all chains agree' : `see ${directory}`);
if (broken.length === 0) rmSync(directory, { recursive: true, force: true });
process.exit(broken.length === 0 ? 0 : 1);
