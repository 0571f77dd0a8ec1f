import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { QuerySupplyOfRequest, QuerySupplyOfResponse } from 'cosmjs-types/cosmos/bank/v1beta1/query';
import { QueryValidatorsResponse } from 'cosmjs-types/cosmos/staking/v1beta1/query';
import { MsgDelegate } from 'cosmjs-types/cosmos/staking/v1beta1/tx';
import { QueryEscrowAddressRequest, QueryEscrowAddressResponse } from 'cosmjs-types/ibc/applications/transfer/v1/query';
import type { Finding } from '#actors/pocket/ibc-relayer/check/finding.ts';
import { trustsValidatorsOf } from '#actors/pocket/ibc-relayer/core/client.ts';
import { type CosmosPeer, startCosmosPeer } from '#actors/pocket/ibc-relayer/testing/cosmos-peer.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { updateIbcConfig } from '#config/ibc.ts';
import { listKeys, loadKey } from '#keys/keystore.ts';
import { retryUntil, until } from '#test/support/command.ts';
import { step } from '#test/support/step.ts';
import { cli, WAIT_LIMIT_MS } from '../cosmos/cli.ts';
import { type Leg, outbound, send } from '../cosmos/leg.ts';
import type { Network } from '../cosmos/network.ts';
import { buildProgram } from '../cosmos/programs.ts';
import { cosmosUser, potorooUser } from '../cosmos/users.ts';
import type { World } from '../cosmos/world.ts';
import { PotorooNode } from '../support/potoroo-node.ts';
import { cosmosDialect } from './proxy/cosmos.ts';
import { potorooDialect } from './proxy/potoroo.ts';
import { FaultyProxy } from './proxy/proxy.ts';
import { sendFromPotoroo, transferOn } from './transfers.ts';

/** They fit into a block of the Cosmos chain, and into one account's share of Potoroo's mempool. */
const TRANSFERS_AT_ONCE = 15;
const KEPT_BLOCKS = 60;
const FAULTS = { burst: 100, maxBodyBytes: 100_000, dropEvery: 5, keptBlocks: KEPT_BLOCKS };
/** The chain asks for twice the relayer's `gas_price`, and a block has too little gas for a full batch. */
const CHAIN_FLAGS = ['--min-gas-price', '0.05stake', '--max-gas', '2000000'];
/** The relayer gives up a dropped transaction on Potoroo after 60 blocks. */
const EXPIRY_BLOCKS = 61;
/** Between two polls, while the relayer works. */
const PAUSE_MS = 500;

/**
 * A backlog clears through proxies that limit requests, drop transactions and hide old Cosmos blocks.
 * @param packets in each direction. Each moves one token
 */
export async function testBacklog(world: World, packets: number): Promise<void> {
  assert.ok(packets > 0 && packets % TRANSFERS_AT_ONCE === 0, `--packets must be a multiple of ${TRANSFERS_AT_ONCE}`);
  const { network, keyFile, relayerAddress, openLink, defer } = world;
  // The shared chain cannot change its validators, because its staking module would keep it from being idle.
  const peer = await startCosmosPeer(buildProgram('chain11'), 'public-1', [relayerAddress], CHAIN_FLAGS);
  defer(peer.stop);
  const proxies = [
    await FaultyProxy.start(network.url, potorooDialect()),
    await FaultyProxy.start(peer.url, cosmosDialect()),
  ] as const;
  const node = new PotorooNode(network.url);
  const key = (await listKeys(network.layout.accounts)).keys[0]!;
  const potoroo = {
    user: potorooUser(network, key),
    endpoint: [proxies[0].url, '--key-file', network.layout.ownerKey],
  };
  const fees = ['--gas-price', '0.025stake', '--max-gas-price', '0.1stake'];
  const cosmos = { user: cosmosUser(peer), endpoint: [proxies[1].url, '--key-file', keyFile, ...fees] };
  const link = await step('backlog: open a channel', () => openLink(potoroo, cosmos));
  const linkedAt = (await peer.chain.head()).height;
  const legs = [outbound(link.from(potoroo.user)), outbound(link.from(cosmos.user))] as const;
  const direct = { potoroo: node, cosmos: peer };
  const advance = createDriver(network, proxies[0]);

  await step(`backlog: send ${packets} transfers in each direction`, async () => {
    const sender = await loadKey(key.path);
    const batchOn = (leg: Leg) => Array.from({ length: TRANSFERS_AT_ONCE }, () => transferOn(leg));
    for (let sent = 0; sent < packets; sent += TRANSFERS_AT_ONCE)
      await Promise.all([
        ...batchOn(legs[0]).map((one) => sendFromPotoroo(node, sender, one)),
        peer.transfer(...batchOn(legs[1])),
      ]);
  });
  for (const proxy of proxies) proxy.faults = FAULTS;
  // A broken endpoint comes first.
  const dead = await FaultyProxy.start(peer.url, cosmosDialect());
  dead.alter = () => '<html>Bad Gateway</html>';
  await step('backlog: ibc check passes, and warns of the short history and of a broken endpoint', async () => {
    updateIbcConfig(link.config, (content) => {
      Object.assign(content.chains[cosmos.user.chain]!, { url: dead.url, fallback_urls: [proxies[1].url] });
      return content;
    });
    await untilHidden(peer, linkedAt);
    const findings = await cli<Finding[]>('ibc', 'check', '--config', link.config);
    const warnings = findings.filter(({ status }) => status !== 'ok').map(({ check }) => check);
    assert.deepEqual(warnings, ['node', 'history'], JSON.stringify(findings));
  });

  await link.withRelayer(async () => {
    await step('backlog: it clears through endpoints that limit, drop and prune', () =>
      untilCleared(direct, legs, packets, advance),
    );
    console.log(`       faults: ${JSON.stringify({ potoroo: proxies[0].counts, cosmos: proxies[1].counts })}`);
    assert.deepEqual(Object.keys(proxies[1].counts).sort(), ['dropped', 'limited', 'pruned', 'tooLarge']);
    assert.ok(proxies[0].counts.dropped && proxies[0].counts.limited);
    await step("backlog: each escrow equals the other side's supply", () => assertTotals(direct, legs, packets));

    await step(
      'backlog: the link survives a change of the Cosmos validators that the endpoint then prunes',
      async () => {
        // The change is pruned only after the relayer has passed it, which it must do without a packet.
        proxies[1].faults = { ...FAULTS, keptFrom: Number((await peer.chain.head()).height) };
        const changedAt = await replaceValidator(peer);
        const { header } = await peer.chain.latestHeader();
        const isUpdated = async () => trustsValidatorsOf(await legs[0].from.client.load(), header);
        await retryUntil('the client trusts the new validators', isUpdated, WAIT_LIMIT_MS, advance);
        proxies[1].faults = FAULTS;
        await untilHidden(peer, changedAt);
        await Promise.all(legs.map((leg) => send(leg, 1n)));
        await untilCleared(direct, legs, packets, advance);
        await assertTotals(direct, legs, packets + 1);
      },
    );
  });
  for (const proxy of [...proxies, dead]) proxy.close();
  await node.close();
}

/** Both chains, without the proxies. */
interface Direct {
  readonly potoroo: PotorooNode;
  readonly cosmos: CosmosPeer;
}

/** Returns a function that makes the blocks after which the relayer replaces a dropped transaction. */
function createDriver(network: Network, { counts }: FaultyProxy): () => Promise<void> {
  let expired = 0;
  return async () => {
    await sleep(PAUSE_MS);
    const { dropped = 0 } = counts;
    if (dropped > expired) await network.advance(EXPIRY_BLOCKS);
    expired = dropped;
  };
}

/** Waits until the proxy no longer serves this height. */
async function untilHidden({ chain }: CosmosPeer, height: bigint): Promise<void> {
  const isHidden = async (): Promise<boolean> => (await chain.head()).height > height + BigInt(KEPT_BLOCKS + 2);
  await until(`height ${height} is hidden`, isHidden, WAIT_LIMIT_MS);
}

/** The time limit starts again whenever a packet is settled, so it does not depend on the speed of the machine. */
async function untilCleared(
  { potoroo, cosmos }: Direct,
  [there, back]: readonly [Leg, Leg],
  packets: number,
  advance: () => Promise<void>,
) {
  const countOpen = async (): Promise<number> =>
    (await cosmos.chain.commitments(back.from.channel, null, packets)).items.length +
    (await potoroo.entries(`commitments/ports/transfer/channels/${there.from.channel}/`)).size;
  for (let open = await countOpen(); open > 0; open = await countOpen()) {
    await until(
      `fewer than ${open} packets are open`,
      async () => (await advance().then(countOpen)) < open,
      WAIT_LIMIT_MS,
    );
  }
}

async function assertTotals({ potoroo, cosmos }: Direct, [there, back]: readonly [Leg, Leg], expected: number) {
  const { rpc } = cosmos.chain;
  const supplyRequest = QuerySupplyOfRequest.encode({ denom: there.received.denom }).finish();
  const supply = await rpc.read('/cosmos.bank.v1beta1.Query/SupplyOf', supplyRequest);
  const escrowRequest = QueryEscrowAddressRequest.encode({ portId: 'transfer', channelId: back.from.channel }).finish();
  const escrow = await rpc.read('/ibc.applications.transfer.v1.Query/EscrowAddress', escrowRequest);
  const { escrows, denoms } = await potoroo.summary();
  const totals = [
    escrows.find(({ channel_id }) => channel_id === there.from.channel)?.amount,
    QuerySupplyOfResponse.decode(supply.value).amount.amount,
    await cosmos.balance(back.sent.denom, QueryEscrowAddressResponse.decode(escrow.value).escrowAddress),
    denoms.find(({ denom }) => denom === back.received.denom)?.supply,
  ];
  assert.deepEqual(totals.map(Number), Array(4).fill(expected));
}

/** Gives another validator so much power that the old one cannot vouch for it. Returns a height after the change. */
async function replaceValidator({ chain, address }: CosmosPeer): Promise<bigint> {
  const proposer = async (): Promise<string> => toHex((await chain.latestHeader()).header.proposerAddress);
  const before = await proposer();
  const { value } = await chain.rpc.read('/cosmos.staking.v1beta1.Query/Validators', new Uint8Array());
  const successor = QueryValidatorsResponse.decode(value).validators.find((one) => one.description.moniker === '1')!;
  const amount = { denom: 'stake', amount: '500000000000' };
  const delegate = MsgDelegate.encode({
    delegatorAddress: address,
    validatorAddress: successor.operatorAddress,
    amount,
  });
  await (await chain.account()).send([{ typeUrl: MsgDelegate.typeUrl, value: delegate.finish() }]);
  await until('the other validator proposes', async () => (await proposer()) !== before, WAIT_LIMIT_MS);
  return (await chain.head()).height;
}
