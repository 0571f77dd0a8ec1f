import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { homeLayout } from '#config/home-layout.ts';
import { ONE_THREAD_BIN, potoroo, potorooJson, until } from '#test/support/command.ts';
import { editConfig, setConfig } from '#test/support/edit-config.ts';
import { STALL_MS } from '#test/support/networks/heights.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import { govern, run } from './commands.ts';

const UNKNOWN_VERSION = 99;
/** The chain makes its last blocks by itself, because a node that has stopped cannot confirm a transfer. */
const UNDRIVEN_BLOCKS = 5;

/** Schedules what no node has, and waits until all have stopped. Returns the height that they do not execute. */
async function halt(
  network: TestNetwork,
  owner: string,
  needs: string,
  command: string,
  ...rest: string[]
): Promise<number> {
  const { activation_height: stop, height } = await govern(network, owner, command, ...rest, 'next', '--unreleased');
  if (height < stop - UNDRIVEN_BLOCKS) await network.advanceTo(stop - UNDRIVEN_BLOCKS);
  await until('every node has stopped', () => network.running.length === 0, STALL_MS);
  const halts = network.exits.filter((exit) => exit.includes(`UPGRADE_NEEDED: Block ${stop} needs ${needs}`));
  assert.equal(halts.length, network.nodes.length, network.output);
  return stop;
}

export async function skipMistypedFeature(network: TestNetwork, owner: string): Promise<void> {
  const stop = await halt(network, owner, 'feature burn_fee', 'feature', 'burn_fee', 'on');
  for (const number of network.numbers) setConfig(network.home(number), { skip_upgrades: [stop] });
  await network.control('start', ...network.numbers);
  await network.reaches(await network.advanceTo(stop + 2));
}

export async function syncFromGenesis(network: TestNetwork): Promise<void> {
  const follower = join(network.directory, 'follower');
  const height = await network.height(1);
  await potorooJson('init', '--home', follower, '--join', network.node(1).rpc_url, '--unencrypted');
  await run(ONE_THREAD_BIN, 'start', '--home', follower, '--halt-height', String(height));
  const { sound, height: reached, state_from } = await potorooJson('db', 'check', '--home', follower);
  assert.deepEqual([sound, Number(reached), Number(state_from)], [true, height, 0]);
  const exported = (home: string, name: string) =>
    potorooJson(
      'genesis',
      'export',
      join(network.directory, name),
      '--home',
      home,
      '--height',
      String(height),
      '--chain-id',
      'again',
    );
  const [own, theirs] = [await exported(follower, 'own.json'), await exported(network.node(1).home, 'theirs.json')];
  assert.deepEqual([own.block_hash, own.genesis_sha256], [theirs.block_hash, theirs.genesis_sha256]);
}

export async function haltBeforeUnknownVersion(network: TestNetwork, owner: string): Promise<void> {
  const stop = await halt(network, owner, `protocol version ${UNKNOWN_VERSION}`, 'upgrade', String(UNKNOWN_VERSION));
  for (const { home } of network.nodes) {
    assert.equal(Number((await potorooJson('db', 'check', '--home', home)).height), stop - 1);
  }
  const { code, stderr } = await potoroo('start', '--home', network.node(1).home);
  assert.equal(code, 1);
  assert.match(stderr, new RegExp(`error UPGRADE_NEEDED.*protocol version ${UNKNOWN_VERSION}`));
}

/** Starts the exported chain of a stopped network with its validators, in new homes. */
export async function restartFromExport({ directory, status }: TestNetwork): Promise<void> {
  const homes = status.nodes.map(({ home }) => home);
  const file = join(directory, 'restart.json');
  await potorooJson('genesis', 'export', file, '--home', homes[0]!, '--chain-id', 'restarted');
  for (const home of homes) {
    const layout = homeLayout(`${home}-restarted`);
    mkdirSync(layout.home);
    cpSync(homeLayout(home).validatorKey, layout.validatorKey);
    // The copied peer addresses name the nodes' identities.
    cpSync(join(homeLayout(home).keys, 'node.key'), join(layout.keys, 'node.key'));
    await potorooJson('init', '--home', layout.home, '--genesis', file, '--unencrypted');
    await potorooJson('signer', 'accept', '--home', layout.home, '--sole-signer', '--unsigned-from', '1');
    const { p2p, rpc, telemetry } = JSON.parse(readFileSync(homeLayout(home).config, 'utf8'));
    editConfig(layout, (config) => ({ ...config, p2p, rpc, telemetry }));
  }
  const nodes = status.nodes.map((node) => ({ ...node, home: `${node.home}-restarted` }));
  await using restarted = await TestNetwork.adopt(directory, { ...status, nodes });
  await restarted.control('start', ...restarted.numbers);
  await restarted.reaches(5);
}
