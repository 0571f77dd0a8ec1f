import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CompleteLink } from '#actors/pocket/ibc-relayer/config.ts';
import { NATIVE_DENOM, pathPrefix, voucherDenom } from '#chain/ibc/packet.ts';
import { TRANSFER_PORT } from '#chain/ibc/paths.ts';
import { revisionOf } from '#chain/ibc/tendermint/height.ts';
import { homeLayout } from '#config/home-layout.ts';
import { updateIbcConfig } from '#config/ibc.ts';
import { SIDES, type Side } from '#local-network/files.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import { until } from '#test/support/command.ts';
import { setConfig } from '#test/support/edit-config.ts';
import { fetchText } from '#test/support/http.ts';
import { waitForHeight } from '#test/support/networks/heights.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { createNode } from '#test/support/networks/test-node.ts';
import { codeBlocks, pasteIntoShell } from '#test/support/pages.ts';
import { step } from '#test/support/step.ts';
import { allEnded } from '../support/all-ended.ts';
import { PotorooNode } from '../support/potoroo-node.ts';
import { withShortTrust } from '../support/short-trust.ts';
import type { Pair } from './pair.ts';
import { opposite } from './plan.ts';

/** Longer than the longest short trusting period. */
const EXPIRY_LIMIT_MS = 240_000;
/** For the clients that must not expire. */
const LONG_TRUST = '--trusting-period 10h';
/** Where the vouchers go home to. It pays no fees, so its balance is exact. */
const RECEIVER = 'ab'.repeat(20);
const MANUAL = codeBlocks(join('docs', 'network', 'restart.md'), 'sh');
/** The manual's names of the networks. */
const NAMES = { a: 'pocket', b: 'other' };
const LOST = [1, 2];
const REMAINING = [3, 4];

/** Follows docs/network/restart.md after two of the four validators of network a are lost. */
export async function testRecovery(pair: Pair, isSplit: boolean): Promise<void> {
  await prepare(pair);
  const { link, tokens } = await step('a new channel carries vouchers, and has two packets in flight each way', () =>
    withShortTrust(async (periodSeconds) => {
      const tokens = await readTokens(pair);
      const link = await openChannel(pair, periodSeconds);
      await sendBothWays(pair, link, 1_000, '1h');
      await shell(pair, 'potoroo ibc relay --once');
      await sendBothWays(pair, link, 30, '1h');
      // A sender compares a timeout only with its client's last update, and no relayer is running.
      await sendBothWays(pair, link, 7, '1s');
      return { link, tokens };
    }),
  );
  await step('two of four validators are lost', () => loseHalf(pair.a));
  await step('the other two restart the chain from its export', () => restart(pair, isSplit));
  await step('the other network recovers its client, and the packets settle', () => recover(pair, link.b.client));
  await step('all vouchers of the channel go home', async () => {
    await sendHome(pair, link, 1_030);
    assert.deepEqual(await readTokens(pair), tokens);
  });
  await step('a new node joins the restarted chain', () => joinNewChain(pair));
}

const shell = ({ directory }: Pair, commands: string, variables = {}) => pasteIntoShell(directory, commands, variables);
/** The last node remains, and has the same URL on the new chain. */
const urlOf = ({ nodes }: TestNetwork): string => nodes.at(-1)!.rpc_url;
/** The owner of a network relays, holds its vouchers, and recovers its clients. */
const ownerOf = ({ status }: TestNetwork) => status.governance!;

/** Each request has a new client, which knows nothing of the old chain. */
async function ask<T>(network: TestNetwork, request: (node: PotorooNode) => Promise<T>): Promise<T> {
  const node = new PotorooNode(urlOf(network));
  return request(node).finally(() => node.close());
}

/** The escrows, vouchers and open packets of both networks, on all channels. */
function readTokens(pair: Pair): Promise<unknown> {
  const read = async (node: PotorooNode) => {
    const { escrows, denoms, channels } = await node.summary();
    return {
      escrows: escrows.map(({ channel_id, denom, amount }) => [channel_id, denom, amount]),
      vouchers: denoms.map(({ denom, supply }) => [denom, supply]),
      openPackets: channels.reduce((sum, { open_packets }) => sum + open_packets, 0),
      pool: (await node.supply()).escrowed,
    };
  };
  return Promise.all(SIDES.map((side) => ask(pair[side], read)));
}

async function prepare(pair: Pair): Promise<void> {
  for (const side of SIDES) {
    await shell(
      pair,
      `potoroo ibc add-chain ${NAMES[side]} ${urlOf(pair[side])} --key-file ${ownerOf(pair[side]).owner}`,
    );
  }
  const { owner, address } = ownerOf(pair.b);
  await pair.b.json('governance', 'change-parameter', owner, 'ibc_recovery_address', address, '--wait');
}

/** Only the client on b expires. The restarted chain must go on with the one that it has exported. */
async function openChannel(pair: Pair, periodSeconds: number): Promise<CompleteLink> {
  const client = (
    await shell(pair, `potoroo ibc create-client other pocket --trusting-period ${periodSeconds}s`)
  ).trim();
  const settings = { links: [{ a: { chain: NAMES.a }, b: { chain: NAMES.b, client } }], substitutes: [] };
  updateIbcConfig(join(pair.directory, 'ibc.json'), (content) => ({ ...content, ...settings, poll_interval_ms: 250 }));
  return JSON.parse(await shell(pair, `potoroo ibc link pocket other ${LONG_TRUST} --json`));
}

/** @param terms the arguments of `ibc transfer` after the channel */
async function transferFromEach(pair: Pair, link: CompleteLink, terms: (from: Side) => string): Promise<void> {
  const command = (side: Side): string =>
    `potoroo ibc transfer ${ownerOf(pair[side]).owner} ${link[side].channel} ${terms(side)} --node ${urlOf(pair[side])} --wait --allow ADDRESS_UNKNOWN`;
  await allEnded(SIDES.map((side) => shell(pair, command(side))));
}

function sendBothWays(pair: Pair, link: CompleteLink, amount: number, timeout: string): Promise<void> {
  return transferFromEach(
    pair,
    link,
    (from) => `${ownerOf(pair[opposite(from)]).address} ${amount}upokt --timeout ${timeout}`,
  );
}

async function loseHalf(network: TestNetwork): Promise<void> {
  await network.control('stop', ...LOST);
  await network.until('both have halted at one height', async () => {
    const health = await Promise.all(REMAINING.map((number) => fetchText(`${network.node(number).rpc_url}/v1/health`)));
    if (!health.every((text) => text.includes('NO_QUORUM'))) return false;
    return new Set(await Promise.all(REMAINING.map((number) => network.height(number)))).size === 1;
  });
}

async function restart(pair: Pair, isSplit: boolean): Promise<void> {
  const { a: network } = pair;
  const remaining = REMAINING.map((number) => network.node(number));
  const supply = await ask(network, (node) => node.supply());
  await network.control('stop', ...REMAINING);
  const CHAIN_ID = `pocket-${revisionOf(network.status.network_id) + 1n}`;
  const VALIDATORS = remaining.map(({ address }) => address).join();
  const exportState = `${MANUAL.get('Export the state')!.trim()} ${isSplit ? '--split' : ''}`;
  // With blocks this fast, the unstaking period is too short for IBC.
  const relaunch = MANUAL.get('Move to the new chain')!.trim();
  const commands = [exportState, `refusal=$(${relaunch} 2>&1) || ${relaunch} \${refusal##*If you mean it, add }`];
  const files = await Promise.all(
    remaining.map(async (old) => {
      const machine = join(pair.directory, `machine-${old.number}`);
      const status = { ...old, log: join(machine, 'node.log') };
      mkdirSync(machine);
      await pasteIntoShell(machine, commands.join('\n'), { NODE_HOME: old.home, CHAIN_ID, VALIDATORS });
      const node = createNode('shared', { status, note: console.error, changed: () => undefined });
      pair.defer(() => node.stop());
      await node.start();
      return readFileSync(join(machine, 'genesis-2.json'), 'utf8');
    }),
  );
  assert.equal(files[0], files[1]);
  const client = new NodeClient(urlOf(network));
  await waitForHeight(client, 3).finally(() => client.close());
  assert.deepEqual(await ask(network, (node) => node.supply()), supply);
}

async function recover(pair: Pair, CLIENT: string): Promise<void> {
  const isExpired = async (node: PotorooNode): Promise<boolean> =>
    (await node.summary()).clients.some(({ client_id, status }) => client_id === CLIENT && status === 'expired');
  await ask(pair.b, (node) => until('the client expires', () => isExpired(node), EXPIRY_LIMIT_MS));
  assert.match(await shell(pair, 'potoroo ibc status --config ibc.json'), /^other .* expired/m);
  // The substitute would copy the short period.
  const commands = MANUAL.get('Recover the IBC clients')!.replace('--like', `${LONG_TRUST} --like`);
  const variables = { CLIENT, RECOVERY_KEY: ownerOf(pair.b).owner, OTHER_URL: urlOf(pair.b) };
  assert.match(await shell(pair, commands, variables), /2 received, 2 acknowledged, 2 timed out/);
}

async function sendHome(pair: Pair, link: CompleteLink, amount: number): Promise<void> {
  const voucherOn = (side: Side): string =>
    voucherDenom(pathPrefix({ portId: TRANSFER_PORT, channelId: link[side].channel }) + NATIVE_DENOM);
  await transferFromEach(pair, link, (from) => `${RECEIVER} ${amount} --denom ${voucherOn(from)}`);
  await shell(pair, 'potoroo ibc relay --once');
  for (const side of SIDES) {
    const balances = await ask(pair[side], (node) => node.balances(RECEIVER));
    assert.deepEqual(balances, new Map([[NATIVE_DENOM, BigInt(amount)]]));
  }
}

async function joinNewChain(pair: Pair): Promise<void> {
  const height = await ask(pair.a, (node) => node.height());
  await shell(pair, `potoroo init --home joiner --join ${urlOf(pair.a)} --start-from genesis --unencrypted`);
  const freePorts = { p2p: { listen: ['/ip4/127.0.0.1/tcp/0'] }, rpc: { port: 0 }, telemetry: { port: 0 } };
  setConfig(homeLayout(join(pair.directory, 'joiner')), freePorts);
  await shell(pair, `potoroo start --home joiner --halt-height ${height}\npotoroo db check --home joiner`);
}
