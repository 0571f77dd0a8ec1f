import assert from 'node:assert/strict';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { homeLayout } from '../../actors/home-layout.ts';
import { toHex } from '../../actors/pocket/chain/encoding/hex.ts';
import { protocolVersion } from '../../actors/pocket/chain/governance/protocol-state.ts';
import { LATEST_VERSION } from '../../actors/pocket/chain/governance/versions.ts';
import { transactionHash } from '../../actors/pocket/chain/transactions/transaction.ts';
import { send, testKey } from '../../actors/pocket/utility/testing/fixtures.ts';
import { readEarnings } from '../../cli/relays/earnings-command.ts';
import { pinGenesis, readGenesis } from '../../config/genesis-file.ts';
import type { NodeConfigInput } from '../../config/schema.ts';
import { localnetLayout, readStatus } from '../../local-network/files.ts';
import type * as Sdk from '../../sdk/client.ts';
import { BIN, outputOf, potorooWithin, retryUntil } from '../support/command.ts';
import { editConfig } from '../support/edit-config.ts';
import { postJson } from '../support/http.ts';
import { LocalNetwork } from '../support/networks/local-network.ts';
import { ROOT } from '../support/pages.ts';
import { ReleasedValidator } from './released-validator.ts';
import { assertHolderMessagesRefused, HOLDER_FUNDS, sendHolderMessages } from './token-holders.ts';

/** Takes a network that an earlier release wrote through every kind of upgrade. See README.md. */

const UPGRADE_HEIGHT = 50;
const UNKNOWN_VERSION = 99;
/** The result code of a replayed transaction. */
const TX_COMMITTED = 95;
/** As much as each of the four validators has. */
const STAKE_UPOKT = 15_000_000_000n;
/** For up to four switches and the restart of a node, on a busy machine. */
const CHANGES_LIMIT_MS = 300_000;
const COMMAND_LIMIT_MS = 120_000;
/**
 * In an order that their conditions allow. The default windows last two seconds here, but the released validator syncs
 * for longer after the switch, and then leads blocks without the claims that it has missed.
 */
const CHANGES = {
  message_send_fee: 20_000,
  app_unstaking_blocks: 60,
  servicer_unstaking_blocks: 60,
  blocks_per_session: 12,
  proof_window_close_offset: 10,
  claim_window_close_offset: 10,
};

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { peer: { type: 'string' }, client: { type: 'string', multiple: true, default: [] } },
});
if (positionals.length !== 1)
  throw new Error('usage: npm run test:e2e -- upgrade -- CHECKOUT [--peer CHECKOUT] [--client CHECKOUT]...');
const locate = (path: string): string => resolve(process.env.INIT_CWD ?? '.', path);
const checkout = locate(positionals[0]!);
/** The checkouts whose `potoroo/client` is used. */
const clients = values.client.length > 0 ? values.client.map(locate) : [ROOT];
const scratch = mkdtempSync(join(tmpdir(), 'potoroo-upgrade-'));
const directory = join(scratch, 'net');
const follower = join(scratch, 'follower');

function run(bin: string, ...parameters: string[]): Promise<string> {
  return outputOf([process.execPath, bin, ...parameters], { timeout: COMMAND_LIMIT_MS });
}

async function json(...parameters: string[]) {
  return JSON.parse(await run(BIN, ...parameters, '--json'));
}

function fundedAddress(): string {
  const { accounts } = localnetLayout(directory);
  return JSON.parse(readFileSync(join(accounts, readdirSync(accounts)[0]!), 'utf8')).address;
}

const pay = (to: string, amount: number) =>
  json('account', 'send', fundedAddress(), to, String(amount), '--dir', directory, '--wait');

function editConfigs(entries: NodeConfigInput): void {
  for (const { home } of readStatus(localnetLayout(directory)).nodes) {
    editConfig(homeLayout(home), (config) => ({ ...config, ...entries }));
  }
}

/** Has the earlier release write blocks, and configures the switch from version 1. `owner` is an address or a file. */
async function writeOlderChain(): Promise<{ owner: string; version: number }> {
  const quick = join(scratch, 'quick.json');
  writeFileSync(quick, JSON.stringify({ block_interval_ms: 250, empty_block_interval_ms: 500 }));
  const bin = join(checkout, 'bin', 'potoroo');
  await run(bin, 'localnet', '--dir', directory, '--genesis', quick, '--blocks', '8', '--load', '5');
  const layout = localnetLayout(directory);
  const { params } = readGenesis(homeLayout(layout.home(1)).genesis).genesis;
  const version = protocolVersion(params);
  if (version > 1) return { owner: layout.ownerKey, version };
  const address = fundedAddress();
  editConfigs({ upgrade_v2: { height: UPGRADE_HEIGHT, owner: address } });
  return { owner: address, version };
}

function importClient(root: string): Promise<typeof Sdk> {
  return import(pathToFileURL(join(root, 'dist', 'threads', 'client.js')).href);
}

/** Sends one transfer after the other with the nth client, until `work` has ended. */
async function transferDuring(network: LocalNetwork, index: number, work: Promise<unknown>): Promise<void> {
  const { Client, messages, signerFromKey } = await importClient(clients[index]!);
  const client = new Client(network.node(2).rpc_url);
  const [signer, recipient] = [signerFromKey(testKey(10 + index).seed), testKey(20 + index)];
  await pay(signer.address, 1_000_000_000);
  const transfer = () => client.send(signer, messages.send({ from: signer.address, to: recipient.hex, amount: 1n }));
  let [sent, isDone] = [0n, false];
  const sendAll = async (): Promise<void> => {
    for (; !isDone; sent++) await transfer();
  };
  await Promise.all([
    sendAll(),
    work.finally(() => {
      isDone = true;
    }),
  ]);
  const { height } = await transfer();
  const { sha256 } = pinGenesis(network.home(1).genesis).source;
  const proven = await client.verifiedBalance(recipient.hex, await client.trustGenesis(sha256), { minHeight: height });
  assert.equal(proven.amount, sent + 1n);
  console.log(
    `the client of ${clients[index]} sent ${proven.amount} transfers meanwhile, and verified the recipient's balance`,
  );
}

/** Stakes a fifth validator that never runs. Until it is unstaked, each block needs all four signers. */
async function stakeAnotherKey(network: LocalNetwork): Promise<void> {
  const { Client, messages, signerFromKey } = await importClient(clients[0]!);
  const client = new Client(network.node(2).rpc_url);
  const [output, { publicKey, address }] = [signerFromKey(testKey(2).seed), signerFromKey(testKey(3).seed)];
  const actor = { signer: output.address, actorType: 'validator' } as const;
  await pay(output.address, 2 * Number(STAKE_UPOKT));
  await client.send(output, messages.stake({ ...actor, publicKey, amount: STAKE_UPOKT, serviceUrl: '127.0.0.1:1' }));
  assert.equal((await client.actor('validator', address))?.stakedAmount, STAKE_UPOKT);
  const { height } = await client.send(output, messages.unstake({ ...actor, address }));
  const trusted = await client.trustGenesis(pinGenesis(network.home(1).genesis).source.sha256);
  const proven = await client.verifiedBalance(output.address, trusted, { minHeight: height });
  assert.equal(proven.amount, await client.balance(output.address, { height: proven.height }));
  console.log(`the client of ${clients[0]} staked and unstaked a validator with another key`);
}

/** Sends relays while `work` runs, and waits until every answered one is paid. */
async function withRelays(network: LocalNetwork, work: () => Promise<unknown>): Promise<void> {
  await network.until('the first relay', async () => (await network.relay()) === 200);
  let [answered, failed, isDone] = [1, 0, false];
  const relay = async (): Promise<boolean> => {
    if ((await network.relay()) === 200) answered++;
    else failed++;
    return isDone;
  };
  const relaying = retryUntil('the end of the changes', relay, CHANGES_LIMIT_MS, () => network.assertRunning());
  await work().finally(() => {
    isDone = true;
  });
  await relaying;
  const earnings = () => network.nodes.map(({ home }) => readEarnings(homeLayout(home).relays));
  await network.until(
    'all relays are settled',
    () => earnings().reduce((sum, { settled }) => sum + settled.relays, 0) >= answered,
  );
  const lost = earnings().flatMap(({ sessions }) => sessions.filter(({ state }) => state === 'lost'));
  assert.deepEqual({ failed, lost }, { failed: 0, lost: [] });
  console.log(`${answered} relays were answered and paid meanwhile`);
}

/** Switches to a version while the replay window holds transfers, and checks that those of both versions stay in it. */
async function switchTo(network: LocalNetwork, owner: string, version: number): Promise<void> {
  const { home, rpc_url } = network.node(1);
  const { networkId } = readGenesis(homeLayout(home).genesis).genesis;
  const submit = async (bytes: Uint8Array): Promise<number> =>
    (await network.query<{ code: number }>(1, '/v1/client/broadcast_tx_sync', { raw_hex_bytes: toHex(bytes) })).code;
  const sender = testKey(1);
  const commit = async (nonce: string): Promise<Uint8Array> => {
    const bytes = send(sender, sender.address, 1n, nonce, { networkId, validUntilHeight: 900n });
    assert.equal(await submit(bytes), 0);
    const hash = toHex(transactionHash(bytes));
    await network.until(
      'the transfer is committed',
      async () => (await postJson(`${rpc_url}/v1/query/tx`, { hash })).ok,
    );
    return bytes;
  };
  await pay(sender.hex, 1_000_000);
  const before = await commit(`before ${version}`);
  const upgrade = await govern(owner, 'upgrade', String(version), 'next');
  await network.reaches(upgrade.activation_height);
  const after = await commit(`after ${version}`);
  assert.deepEqual([await submit(before), await submit(after)], [TX_COMMITTED, TX_COMMITTED]);
  console.log(`the network switched to version ${version} at height ${upgrade.activation_height}, and refuses replays`);
}

const govern = (owner: string, command: string, ...rest: string[]) =>
  json('governance', command, owner, ...rest, '--dir', directory, '--wait');

/** Changes parameters and a feature, and goes through every later version. */
async function crossVersions(network: LocalNetwork, owner: string, from: number): Promise<void> {
  if (from === 1) await network.reaches(UPGRADE_HEIGHT);
  for (const [name, value] of Object.entries(CHANGES)) await govern(owner, 'change-parameter', name, String(value));
  await govern(owner, 'feature', 'burn_fees', 'on', 'next');
  await pay(network.node(1).address, HOLDER_FUNDS);
  await assertHolderMessagesRefused(network);
  for (let version = Math.max(from, 2) + 1; version <= LATEST_VERSION; version++)
    await switchTo(network, owner, version);
  await Promise.all([network.advances(8), sendHolderMessages(network)]);
  const { protocol_version, features } = await json('query', 'params', '--dir', directory);
  assert.deepEqual([protocol_version, features[0].enabled], [LATEST_VERSION, true]);
  assert.equal((await pay(testKey(1).hex, 1)).fee, 20_000);
  console.log(`the network runs version ${LATEST_VERSION}, with another fee, session length and feature`);
}

/** Schedules what no node has, and waits until all have stopped. Returns the height that they do not execute. */
async function halt(
  network: LocalNetwork,
  owner: string,
  needs: string,
  command: string,
  ...rest: string[]
): Promise<number> {
  const { activation_height: stop } = await govern(owner, command, ...rest, 'next', '--unreleased');
  const error = `error UPGRADE_NEEDED: Block ${stop} needs ${needs}`;
  await network.until('every node has stopped', () =>
    network.nodes.every(({ log }) => readFileSync(log, 'utf8').includes(error)),
  );
  return stop;
}

async function skipMistypedFeature(network: LocalNetwork, owner: string): Promise<void> {
  const stop = await halt(network, owner, 'feature burn_fee', 'feature', 'burn_fee', 'on');
  // The local network restarts its nodes by itself.
  editConfigs({ skip_upgrades: [stop] });
  await network.reaches(stop + 2);
  console.log(`the network stopped for a mistyped feature, and skipped it at height ${stop}`);
}

async function syncFromGenesis(network: LocalNetwork): Promise<void> {
  const height = await network.height(1);
  await json('init', '--home', follower, '--join', network.node(1).rpc_url, '--unencrypted');
  await run(BIN, 'start', '--home', follower, '--halt-height', String(height));
  const { sound, height: reached, state_from } = await json('db', 'check', '--home', follower);
  assert.deepEqual([sound, Number(reached), Number(state_from)], [true, height, 0]);
  const exported = (home: string, name: string) =>
    json('genesis', 'export', join(scratch, name), '--home', home, '--height', String(height), '--chain-id', 'again');
  const [own, theirs] = [await exported(follower, 'own.json'), await exported(network.node(1).home, 'theirs.json')];
  assert.deepEqual([own.block_hash, own.genesis_sha256], [theirs.block_hash, theirs.genesis_sha256]);
  console.log(`a new node synced from genesis to its halt height ${height}, with the same hashes`);
}

async function upgradeAndHalt(network: LocalNetwork, owner: string, version: number): Promise<number> {
  await network.allRunning();
  assert.ok(version > 1 || (await network.height(1)) < UPGRADE_HEIGHT);
  await peer?.start();
  await withRelays(network, () => {
    const work = Promise.all([crossVersions(network, owner, version), peer?.upgradeAtSwitch()]);
    return Promise.all([work, ...clients.map((_, index) => transferDuring(network, index, work))]);
  });
  await stakeAnotherKey(network);
  await skipMistypedFeature(network, owner);
  await syncFromGenesis(network);
  return halt(network, owner, `protocol version ${UNKNOWN_VERSION}`, 'upgrade', String(UNKNOWN_VERSION));
}

/** Starts the exported chain with its four validators, in homes of their own. */
async function restart(homes: readonly string[], stop: number): Promise<void> {
  for (const home of homes) assert.equal(Number((await json('db', 'check', '--home', home)).height), stop - 1);
  const { code, stderr } = await potorooWithin(COMMAND_LIMIT_MS, ['start', '--home', homes[0]!]);
  assert.equal(code, 1);
  assert.match(stderr, new RegExp(`UPGRADE_NEEDED.*protocol version ${UNKNOWN_VERSION}`));
  console.log(`all nodes stopped after block ${stop - 1}, also after a restart`);
  const file = join(scratch, 'restart.json');
  await json('genesis', 'export', file, '--home', homes[0]!, '--chain-id', 'restarted');
  for (const home of homes) {
    const layout = homeLayout(`${home}-restarted`);
    mkdirSync(layout.home);
    cpSync(homeLayout(home).validatorKey, layout.validatorKey);
    // The copied peer addresses name the nodes' identities.
    cpSync(join(homeLayout(home).keys, 'node.key'), join(layout.keys, 'node.key'));
    await json('init', '--home', layout.home, '--genesis', file, '--unencrypted');
    const { p2p, rpc, telemetry } = JSON.parse(readFileSync(homeLayout(home).config, 'utf8'));
    editConfig(layout, (config) => ({ ...config, p2p, rpc, telemetry }));
  }
  await Promise.all(homes.map((home) => run(BIN, 'start', '--home', `${home}-restarted`, '--halt-height', '5')));
  console.log('the exported state started a new chain, which ran to its halt height');
}

const { owner, version } = await writeOlderChain();
const network = new LocalNetwork(directory);
const peer = values.peer === undefined ? undefined : new ReleasedValidator(network, locate(values.peer));
let stop: number;
try {
  stop = await upgradeAndHalt(network, owner, version);
} finally {
  await Promise.all([network.end(), peer?.end()]);
}
await restart(
  network.nodes.map(({ home }) => home),
  stop,
);
rmSync(scratch, { recursive: true });
