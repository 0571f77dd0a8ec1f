import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { create, toBinary } from '@bufbuild/protobuf';
import type { CosmosPeer, CosmosTransfer } from '#actors/pocket/ibc-relayer/testing/cosmos-peer.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { MsgSendSchema } from '#chain/gen/cosmos/sdk_pb.ts';
import { loadIbcConfig, updateIbcConfig } from '#config/ibc.ts';
import { type LoadedKey, loadKey } from '#keys/keystore.ts';
import { seededRandom } from '#runtime/random.ts';
import { until } from '#test/support/command.ts';
import { fetchText } from '#test/support/http.ts';
import { step } from '#test/support/step.ts';
import { cli, WAIT_LIMIT_MS } from '../cosmos/cli.ts';
import { type Leg, outbound } from '../cosmos/leg.ts';
import { Link } from '../cosmos/link.ts';
import type { Network } from '../cosmos/network.ts';
import { cosmosUser, potorooUser } from '../cosmos/users.ts';
import { GAS_PRICE, type World } from '../cosmos/world.ts';
import { allEnded } from '../support/all-ended.ts';
import { PotorooNode } from '../support/potoroo-node.ts';
import { paidOnCosmos, paidOnPotoroo } from './payments.ts';
import { cosmosDialect } from './proxy/cosmos.ts';
import { potorooDialect } from './proxy/potoroo.ts';
import { FaultyProxy, randomFaults } from './proxy/proxy.ts';
import { commit, sendFromPotoroo, transferOn } from './transfers.ts';

/** A short drift lets a short pause stand for a long one. */
const DRIFT_SECONDS = 4;
const IDLE_MS = 1_000 * (DRIFT_SECONDS + 1);
/** For each relayer that shares the machine. */
const POLL_INTERVAL_MS = 400;
/** More than a backend of the proxy is ever behind. */
const LAG_BLOCKS = 8n;
const SECRETS = { login: 'relayer:open sesame', key: 'key-of-a-provider' };
/** In each direction. The last one is refused by its destination. */
const TRANSFERS: readonly Partial<CosmosTransfer>[] = [{}, {}, { receiver: 'nobody' }];
const SIDES = ['potoroo', 'cosmos'] as const;

type Side = (typeof SIDES)[number];

/** Both chains, without the proxies. They make a block only for a transaction. */
interface Pair {
  readonly directory: string;
  readonly network: Network;
  readonly node: PotorooNode;
  readonly owner: LoadedKey;
  readonly peer: CosmosPeer;
}

interface RelayerKey {
  readonly path: string;
  readonly address: string;
  readonly cosmos_address: string;
}

/** One seed's relayer, with its own key, proxies and channel. */
interface Run {
  readonly seed: number;
  readonly link: Link;
  readonly proxies: Record<Side, FaultyProxy>;
  /** By the sender's chain. */
  readonly legs: Record<Side, Leg>;
}

/** The seeds share one pair of chains. They take each step together, so that the chains are idle in between. */
export async function testFaults(world: World, seeds: readonly number[]): Promise<void> {
  const { network } = world;
  const { peer } = world.pairs[0]!;
  const directory = join(world.directory, 'faults');
  mkdirSync(directory);
  writeFileSync(join(directory, 'words'), `${'abandon '.repeat(11)}about`, { mode: 0o600 });
  writeFileSync(join(directory, 'login'), `${SECRETS.login}\n`, { mode: 0o600 });
  writeFileSync(join(directory, 'headers'), `X-Api-Key: ${SECRETS.key}\n`, { mode: 0o600 });
  const keys = await Promise.all(seeds.map((seed) => createKey(directory, seed)));
  const owner = await loadKey(network.layout.ownerKey);
  const pair = { directory, network, node: new PotorooNode(network.url), owner, peer };
  await fund(pair, keys);
  const runs = await step(`faults: link finishes in one run, for the seeds ${seeds.join(', ')}`, () =>
    allEnded(seeds.map((seed, i) => openRun(pair, seed, keys[i]!))),
  );
  await relayAll(pair, runs);
  await allEnded(
    runs.map((run) => step(`faults: seed ${run.seed} paid for each message once`, () => audit(pair, run))),
  );
  for (const { proxies } of runs) for (const side of SIDES) proxies[side].close();
  await Promise.all([pair.node.close(), ...runs.map(({ link }) => link.close())]);
}

function createKey(directory: string, seed: number): Promise<RelayerKey> {
  const options = ['--mnemonic-file', join(directory, 'words'), '--hd-path', `m/44'/118'/0'/0/${seed}`];
  return cli('ibc', 'key', 'create', join(directory, `key-${seed}.json`), ...options, '--unencrypted');
}

/** It also gives both chains enough blocks for a backend that is behind to know the accounts. */
async function fund({ node, owner, peer }: Pair, keys: readonly RelayerKey[]): Promise<void> {
  const send = { type: 'utility.MessageSend' as const, from: fromHex(owner.address), amount: 10n ** 9n };
  await Promise.all(keys.map(({ address }) => commit(node, owner, { ...send, to: fromHex(address) })));
  const account = await peer.chain.account();
  const amount = [{ denom: 'stake', amount: String(send.amount) }];
  for (const { cosmos_address: toAddress } of keys) {
    const value = toBinary(MsgSendSchema, create(MsgSendSchema, { fromAddress: peer.address, toAddress, amount }));
    await account.send([{ typeUrl: '/cosmos.bank.v1beta1.MsgSend', value }]);
  }
  const goal = (await peer.chain.head()).height + LAG_BLOCKS;
  while ((await peer.chain.head()).height < goal) await peer.chain.wake();
}

async function openRun({ directory, network, owner, peer }: Pair, seed: number, key: RelayerKey): Promise<Run> {
  const random = seededRandom(BigInt(seed));
  const proxies = {
    potoroo: await FaultyProxy.start(network.url, potorooDialect(), random),
    cosmos: await FaultyProxy.start(peer.url, cosmosDialect(), random),
  };
  for (const side of SIDES) proxies[side].faults = randomFaults(random);
  proxies.cosmos.requiredHeaders = { authorization: `Basic ${btoa(SECRETS.login)}`, 'x-api-key': SECRETS.key };
  const credentials = ['--login-file', join(directory, 'login'), '--headers-file', join(directory, 'headers')];
  const potoroo = { user: potorooUser(network, owner), endpoint: [proxies.potoroo.url, '--key-file', key.path] };
  const cosmos = {
    user: cosmosUser(peer),
    endpoint: [proxies.cosmos.url, '--key-file', key.path, '--gas-price', GAS_PRICE, ...credentials],
  };
  const [a, b] = seed % 2 === 0 ? [potoroo, cosmos] : [cosmos, potoroo];
  const linkOptions = ['--max-clock-drift', `${DRIFT_SECONDS}s`];
  const link = await Link.open(join(directory, `seed-${seed}`), a, b, { linkOptions });
  const legs = { potoroo: outbound(link.from(potoroo.user)), cosmos: outbound(link.from(cosmos.user)) };
  return { seed, link, proxies, legs };
}

async function relayAll(pair: Pair, runs: readonly Run[]): Promise<void> {
  for (const { link } of runs)
    updateIbcConfig(link.config, (content) => ({ ...content, poll_interval_ms: POLL_INTERVAL_MS * runs.length }));
  await withRelayers(runs, async () => {
    for (const side of SIDES) {
      await step(`faults: transfers from ${side} reach the idle chain, and no alert is raised`, async () => {
        await untilIdle(pair);
        await send(pair, runs, side, TRANSFERS);
        for (const run of runs) await untilCleared(pair, run, side);
      });
    }
    await allEnded(runs.map(assertNoAlert));
  });
  await step('faults: relay --once refunds the transfers that timed out while both chains were idle', async () => {
    await Promise.all(SIDES.map((side) => send(pair, runs, side, [{ timeoutMs: IDLE_MS }])));
    await untilIdle(pair);
    await allEnded(runs.map((run) => refundOnce(pair, run)));
  });
}

async function refundOnce(pair: Pair, run: Run): Promise<void> {
  const counts = await cli('ibc', 'relay', '--once', '--config', run.link.config);
  assert.deepEqual(counts, { received: 0, acknowledged: 0, timed_out: 2 });
  for (const side of SIDES) assert.ok(await hasNoPackets(pair, run, side), `seed ${run.seed}, ${side}`);
}

/** Runs `work` once all relayers have started. */
async function withRelayers(runs: readonly Run[], work: () => Promise<void>): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  let started = 0;
  const onStart = (): Promise<void> => {
    if (++started === runs.length) resolve(work());
    return promise;
  };
  const running = runs.map(({ link }) => link.withRelayer(onStart));
  // A relayer that does not start ends the others.
  for (const one of running) one.catch(reject);
  await Promise.allSettled([promise, ...running]);
  await Promise.all(running);
}

async function send(pair: Pair, runs: readonly Run[], side: Side, changes: readonly Partial<CosmosTransfer>[]) {
  for (const { legs } of runs) {
    const transfers = changes.map((change) => ({ ...transferOn(legs[side]), ...change }));
    if (side === 'cosmos') await pair.peer.transfer(...transfers);
    else await Promise.all(transfers.map((transfer) => sendFromPotoroo(pair.node, pair.owner, transfer)));
  }
}

async function untilIdle({ node, peer }: Pair): Promise<void> {
  let last = { heights: '', atMs: 0 };
  const isIdle = async (): Promise<boolean> => {
    await sleep(POLL_INTERVAL_MS);
    const heights = `${await node.height()} ${(await peer.chain.head()).height}`;
    if (heights !== last.heights) last = { heights, atMs: performance.now() };
    return performance.now() - last.atMs > IDLE_MS;
  };
  await until('both chains are idle', isIdle, WAIT_LIMIT_MS);
}

/** Asks the chain itself, because a proxy may answer from an older height. */
async function hasNoPackets({ node, peer }: Pair, run: Run, side: Side): Promise<boolean> {
  const { channel } = run.legs[side].from;
  if (side === 'cosmos') return (await peer.chain.commitments(channel, null, 1)).items.length === 0;
  return (await node.entries(`commitments/ports/transfer/channels/${channel}/`)).size === 0;
}

async function untilCleared(pair: Pair, run: Run, side: Side): Promise<void> {
  const isCleared = async (): Promise<boolean> => {
    await sleep(POLL_INTERVAL_MS);
    await assertNoAlert(run);
    return hasNoPackets(pair, run, side);
  };
  await until(`the packets of seed ${run.seed} are acknowledged`, isCleared, WAIT_LIMIT_MS);
}

/** The conditions of the four alerts, without their delays. A round that takes a client for expired also fails. */
async function assertNoAlert({ seed, link, legs }: Run): Promise<void> {
  const url = readFileSync(loadIbcConfig(link.config).telemetry.address_file, 'utf8').trim();
  const metrics = await fetchText(`${url}/metrics`);
  const values = (name: string, label = ''): number[] =>
    [...metrics.matchAll(new RegExp(`^potoroo_ibc_${name}\\{.*${label}.*\\} (\\S+)$`, 'gm'))].map(([, value]) =>
      Number(value),
    );
  const isExpiring = (side: Side): boolean => {
    const label = `chain="${legs[side].from.user.chain}"`;
    return (
      Math.min(...values('client_expiry_seconds', label)) <
      Math.max(...values('client_trusting_period_seconds', label)) / 2
    );
  };
  const alerts = {
    failing: values('relayer_failures_total').length > 0,
    frozen: values('client_frozen').includes(1),
    expiring: SIDES.some(isExpiring),
    balanceLow: Math.min(...values('relayer_balance')) < Math.max(...values('relayer_min_balance')),
  };
  assert.ok(!Object.values(alerts).includes(true), `seed ${seed}: ${JSON.stringify(alerts)}`);
}

async function audit({ node, peer }: Pair, { seed, link, proxies, legs }: Run): Promise<void> {
  const paid = {
    potoroo: await paidOnPotoroo(proxies.potoroo, node),
    cosmos: await paidOnCosmos(proxies.cosmos, peer),
  };
  for (const side of SIDES) {
    const { counts } = proxies[side];
    const { RecvPacket, Acknowledgement, Timeout, UpdateClient: _, Send: wakes = 0, ...handshake } = paid[side];
    console.log(`       seed ${seed}, ${side}: ${JSON.stringify({ ...counts, wakes })}`);
    assert.deepEqual(Object.keys(counts).sort(), ['delayed', 'failed', 'lagged', 'limited']);
    assert.deepEqual([RecvPacket, Acknowledgement, Timeout], [TRANSFERS.length, TRANSFERS.length, 1]);
    assert.deepEqual(Object.values(handshake), [1, 1, 1, 1, 1]);
    assert.equal(await legs[side].to.user.balance(legs[side].received.denom), BigInt(TRANSFERS.length - 1));
  }
  const log = readFileSync(join(dirname(link.config), 'relayer.log'), 'utf8');
  assert.doesNotMatch(log, /relaying failed|IBC_BALANCE_LOW|IBC_CLIENT_/);
  for (const secret of [SECRETS.key, SECRETS.login, btoa(SECRETS.login)]) assert.ok(!log.includes(secret));
}
