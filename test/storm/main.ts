/**
 * `npm run storm -- [--blows 40] [--seed S] [--load 20] [--own]`
 *
 * Four nodes under load, of which one after the other is hit where it hurts its database: `kill -9` of the node or of the server at
 * any moment, and blocks that are taken back. In the end every accepted transaction must be on all nodes once, their chains must be
 * the same, no key may have signed two things in one place, and `potoroo db check` must find nothing.
 *
 * With `--own` all nodes have one PostgreSQL server of their operator, whose settings are as bad as they can be.
 */
import { randomInt } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { type TestServer, testServer } from '../../actors/pocket/persistence/testing/harness.ts';
import { HOSTILE_SETTINGS } from '../../actors/pocket/persistence/testing/hostile-settings.ts';
import { isSettled } from '../../cli/load/ledger.ts';
import { localnetLayout } from '../../cli/localnet/files.ts';
import { Localnet } from '../../cli/localnet/localnet.ts';
import { prepareNetwork } from '../../cli/localnet/network.ts';
import { homeLayout } from '../../config/home.ts';
import { loadConfig } from '../../config/load.ts';
import { BIN, potoroo, until } from '../support/command.ts';
import { loadOn } from '../support/load.ts';
import { SafetyWatch } from '../support/safety-watch.ts';
import { type Blow, stormPlan } from './plan.ts';

const NODES = 4;
/** Short enough to be typed again. */
const SEEDS = 1_000_000;
/** A machine that is busy with four nodes. */
const RECOVERY_ms = 180_000;
const LOOK_ms = 20;
/** Blocks are made while the nodes are asked. */
const MAX_LAG_BLOCKS = 2;

const { values: flags } = parseArgs({
  options: {
    blows: { type: 'string', default: '40' },
    seed: { type: 'string', default: String(randomInt(SEEDS)) },
    /** Transactions a second. */
    load: { type: 'string', default: '20' },
    own: { type: 'boolean', default: false },
  },
});
const say = (text: string): void => void process.stderr.write(`${text}\n`);

/** The first line of the file in which the server of a home writes down its process. */
function serverOf(home: string): number {
  const { data } = JSON.parse(readFileSync(join(home, 'database', 'place.json'), 'utf8')) as { data: string };
  return Number.parseInt(readFileSync(join(data, 'postmaster.pid'), 'utf8'), 10);
}

/** False where the server is not up again from the blow before. */
function killServer(pidOf: () => number): boolean {
  try {
    return process.kill(pidOf(), 'SIGKILL');
  } catch {
    return false;
  }
}

async function strike(network: Localnet, own: TestServer | null, blow: Blow): Promise<void> {
  const { node } = network.member(blow.node);
  const { home } = node.status;
  if (blow.kind === 'server') {
    await until('a server to kill', () => killServer(() => own?.embedded.pid ?? serverOf(home)));
  } else if (blow.kind === 'node') {
    await node.kill();
    await node.start();
  } else {
    await node.stop();
    const height = Math.max(0, ...(await network.heights()).map((one) => one ?? 0));
    const blocks = String(Math.max(1, Math.min(blow.blocks, height - MAX_LAG_BLOCKS)));
    const { code, stderr } = await potoroo('rollback', '--home', home, '--blocks', blocks);
    if (code !== 0) throw new Error(`rollback of ${blocks} blocks on node ${blow.node}: ${stderr}`);
    await node.start();
  }
}

/** All nodes are at the head of the chain, and it goes on. */
async function recovered(network: Localnet): Promise<void> {
  const before = Math.max(0, ...(await network.heights()).map((height) => height ?? 0));
  const follow = async (): Promise<boolean> => {
    const heights = (await network.heights()).map((height) => height ?? -1);
    return Math.min(...heights) >= Math.max(before + 1, Math.max(...heights) - MAX_LAG_BLOCKS);
  };
  await until('all nodes follow the chain', follow, RECOVERY_ms);
}

/** What did not hold. */
async function weather(directory: string, own: TestServer | null): Promise<string[]> {
  const layout = localnetLayout(directory);
  const status = await prepareNetwork(layout, { validators: NODES, databaseUrl: own?.url, relays: false });
  const network = new Localnet(layout, status, { script: BIN, note: say });
  const lastResort = (): void => network.killNow();
  process.once('exit', lastResort);
  try {
    await network.start();
    await recovered(network);
    const records = status.nodes.map(({ home }) => loadConfig(home).signer.record_file);
    const watches = records.map((file) => new SafetyWatch(file, LOOK_ms));
    const load = loadOn(
      layout,
      status.nodes.map(({ rpc_url }) => rpc_url),
      Number(flags.load),
    );
    await load.start();
    for (const [index, blow] of stormPlan(Number(flags.seed), Number(flags.blows), NODES).entries()) {
      await sleep(blow.after_ms);
      const { kind, node } = blow;
      say(`${index + 1}: ${kind} ${node}${kind === 'rollback' ? ` by ${blow.blocks} blocks` : ''}`);
      // Others must have the blocks that are taken back; all else may come on top of what is still down.
      if (kind === 'rollback') await recovered(network);
      await strike(network, own, blow);
    }
    await recovered(network);
    load.halt();
    await until('all that was accepted is committed', () => isSettled(load.figures()), RECOVERY_ms);
    const accepted = load.acceptedHashes();
    const { difference, committed, repeated, height } = await network.verify(0, accepted);
    for (const watch of watches) watch.stop();
    await network.stop();
    say(`height ${height}, ${accepted.length} transactions accepted`);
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

say(`seed ${flags.seed}`);
const directory = mkdtempSync(join(tmpdir(), 'potoroo-storm-'));
const own = flags.own ? await testServer(HOSTILE_SETTINGS) : null;
const broken = await weather(directory, own).finally(() => own?.stop());
for (const what of broken) say(what);
say(broken.length === 0 ? 'nothing was lost, and all agree' : `see ${directory}`);
if (broken.length === 0) rmSync(directory, { recursive: true, force: true });
process.exit(broken.length === 0 ? 0 : 1);
