/** Follows docs/operate/restart.md after two of four validators are lost: [--split]. See README.md. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { denomOf, NATIVE_DENOM, pathPrefix } from '../../actors/pocket/chain/ibc/packet.ts';
import { TRANSFER_PORT } from '../../actors/pocket/chain/ibc/paths.ts';
import { revisionOf } from '../../actors/pocket/chain/ibc/tendermint/height.ts';
import { updateIbcConfig } from '../../config/ibc.ts';
import type { NodeStatus } from '../../local-network/files.ts';
import { PotorooNode } from '../ibc/support/potoroo-node.ts';
import { until } from '../support/command.ts';
import { fetchText } from '../support/http.ts';
import { LocalNetwork } from '../support/networks/local-network.ts';
import { codeBlocks, pasteIntoShell } from '../support/pages.ts';
import { RunningCommand } from '../support/running-command.ts';
import { runScenario } from '../support/scenario.ts';
import { step } from '../support/step.ts';

/** Longer than the pause between two steps of a handshake on a busy machine. */
const TRUSTING_PERIOD = '45s';
const LIMIT_MS = 120_000;
const CHANNEL = 'channel-0';
/** The other network's uPOKT has this name on both. */
const VOUCHER = denomOf(pathPrefix({ portId: TRANSFER_PORT, channelId: CHANNEL }) + NATIVE_DENOM);
/** Where the vouchers go home to. It pays no fees, so its balance is exact. */
const RECEIVER = 'ab'.repeat(20);
const MANUAL = codeBlocks(join('docs', 'operate', 'restart.md'), 'sh');
const GENESIS = { features: ['ibc'], params: { validator_unstaking_blocks: '2419200' } };

let directory: string;
let pocket: LocalNetwork;
let other: LocalNetwork;
const restarted: RunningCommand[] = [];

function startSide(name: string, validators: number): LocalNetwork {
  return LocalNetwork.withGenesis(join(directory, name), GENESIS, '--validators', String(validators), '--no-relays');
}

const shell = (commands: string, variables = {}) => pasteIntoShell(directory, commands, variables);
const urlOf = (side: LocalNetwork): string => side.node(1).rpc_url;
/** The owner of a network relays, holds its vouchers, and recovers its clients. */
const ownerOf = (side: LocalNetwork) => side.status.governance!;

function transfer(from: LocalNetwork, receiver: string, amount: number, options: string): Promise<string> {
  const message = `${ownerOf(from).owner} ${CHANNEL} ${receiver} ${amount}`;
  return shell(`potoroo ibc transfer ${message} ${options} --node ${urlOf(from)} --wait`);
}

async function ask<T>(url: string, request: (node: PotorooNode) => Promise<T>): Promise<T> {
  const node = new PotorooNode(url);
  return request(node).finally(() => node.close());
}

const heightAt = (url: string): Promise<bigint> => ask(url, (node) => node.height()).catch(() => -1n);

async function link(): Promise<void> {
  await Promise.all([pocket.allRunning(), other.allRunning()]);
  await Promise.all([pocket.reaches(3), other.reaches(3)]);
  for (const [name, side] of Object.entries({ pocket, other })) {
    await shell(`potoroo ibc add-chain ${name} ${urlOf(side)} --key-file ${ownerOf(side).owner}`);
  }
  const { owner, address } = ownerOf(other);
  await shell(
    `potoroo governance change-parameter ${owner} ibc_recovery_address ${address} --node ${urlOf(other)} --wait`,
  );
  // Only this client expires. The restarted chain must go on with the one that it has exported.
  const client = (await shell(`potoroo ibc create-client other pocket --trusting-period ${TRUSTING_PERIOD}`)).trim();
  const links = [{ a: { chain: 'pocket' }, b: { chain: 'other', client } }];
  updateIbcConfig(join(directory, 'ibc.json'), (content) => ({ ...content, links }));
  await shell('potoroo ibc link pocket other');
}

function sendBothWays(amount: number, timeout: string): Promise<unknown> {
  return Promise.all([
    transfer(pocket, ownerOf(other).address, amount, `--timeout ${timeout}`),
    transfer(other, ownerOf(pocket).address, amount, `--timeout ${timeout}`),
  ]);
}

/** @returns the validators that remain */
async function loseHalf(): Promise<NodeStatus[]> {
  await pocket.control('kill', 3, 4);
  const remaining = pocket.nodes.slice(0, 2);
  await pocket.until('both have halted at one height', async () => {
    const health = await Promise.all(remaining.map(({ rpc_url }) => fetchText(`${rpc_url}/v1/health`)));
    return health.every((text) => text.includes('NO_QUORUM')) && (await pocket.height(1)) === (await pocket.height(2));
  });
  return remaining;
}

async function restart(remaining: readonly NodeStatus[]): Promise<void> {
  const supply = await ask(urlOf(pocket), (node) => node.supply());
  await pocket.end();
  const CHAIN_ID = `pocket-${revisionOf(pocket.status.network_id) + 1n}`;
  const VALIDATORS = remaining.map(({ address }) => address).join();
  const exportState = `${MANUAL.get('Export the state')!.trim()} ${process.argv.slice(2).join(' ')}`;
  const files = await Promise.all(
    remaining.map(async ({ home, number }) => {
      const machine = `machine-${number}`;
      const enter = `mkdir ${machine}; (cd ${machine}; (umask 077; echo unused-password > secret)`;
      const variables = { OLD: home, NEW: `${home}-new`, CHAIN_ID, VALIDATORS };
      await shell([enter, exportState, MANUAL.get('Create the new home'), ')'].join('\n'), variables);
      restarted.push(new RunningCommand('start', '--home', variables.NEW));
      return readFileSync(join(directory, machine, 'genesis-2.json'), 'utf8');
    }),
  );
  assert.equal(files[0], files[1]);
  await until('the new chain makes blocks', async () => (await heightAt(urlOf(pocket))) >= 3n, LIMIT_MS);
  assert.deepEqual(await ask(urlOf(pocket), (node) => node.supply()), supply);
}

async function recover(): Promise<void> {
  const client = async () => (await ask(urlOf(other), (node) => node.summary())).clients[0]!;
  await until('the client expires', async () => (await client()).status === 'expired', LIMIT_MS);
  assert.match(await shell('potoroo ibc status --config ibc.json'), /^other .* expired/m);
  const variables = { CLIENT: (await client()).client_id, RECOVERY_KEY: ownerOf(other).owner, OTHER_URL: urlOf(other) };
  assert.match(
    await shell(MANUAL.get('Recover the IBC clients')!, variables),
    /2 received, 2 acknowledged, 2 timed out/,
  );
}

async function sendHome(amount: number): Promise<void> {
  await Promise.all([pocket, other].map((side) => transfer(side, RECEIVER, amount, `--denom ${VOUCHER}`)));
  await shell('potoroo ibc relay --once');
  for (const side of [pocket, other]) {
    await ask(urlOf(side), async (node) => {
      const { escrows, denoms, channels } = await node.summary();
      assert.deepEqual([escrows, denoms, channels[0]!.open_packets], [[], [], 0]);
      assert.equal((await node.supply()).escrowed, 0n);
      assert.deepEqual(await node.balances(RECEIVER), new Map([[NATIVE_DENOM, BigInt(amount)]]));
    });
  }
}

async function joinNewChain(): Promise<void> {
  const height = await heightAt(urlOf(pocket));
  await shell(`potoroo init --home joiner --join ${urlOf(pocket)} --start-from genesis --unencrypted
potoroo start --home joiner --halt-height ${height}
potoroo db check --home joiner`);
}

await runScenario('recovery', async (scenario) => {
  directory = scenario.directory;
  [pocket, other] = [startSide('pocket', 4), startSide('other', 1)];
  scenario.defer(() => Promise.all([pocket, other, ...restarted].map((one) => one.end())));
  scenario.onFailure(() => restarted.map(({ output }) => output.slice(-4_000)).join('\n'));
  await step('the networks open a channel', link);
  await step('each gets vouchers, and leaves two packets in flight', async () => {
    await sendBothWays(1_000, '1h');
    await shell('potoroo ibc relay --once');
    await Promise.all([sendBothWays(30, '1h'), sendBothWays(7, '10s')]);
  });
  const remaining = await step('two of four validators are lost', loseHalf);
  await step('the other two restart the chain from its export', () => restart(remaining));
  await step('the other network recovers its client, and the packets settle', recover);
  await step('all vouchers go home', () => sendHome(1_030));
  await step('a new node joins the restarted chain', joinNewChain);
});
