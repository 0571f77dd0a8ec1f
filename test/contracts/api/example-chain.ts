/** The chain behind the examples of the API: it has a record of each kind. */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { listCrashes } from '#api/routes/diagnostics.ts';
import { listClaims } from '#api/routes/relays/relays.ts';
import { listReportCards, listReports } from '#api/routes/relays/services.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { signedBytes } from '#chain/transactions/transaction.ts';
import { loadKey } from '#keys/keystore.ts';
import { addressToHex, Client, type LocalSigner, messages, signerFromKey, signTransaction } from '#sdk/client.ts';
import { potorooOrThrow } from '#test/support/command.ts';
import { seedsIn } from '#test/support/networks/account-seeds.ts';
import { enlargeGenesis } from '#test/support/networks/large-genesis.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';

/** Requests by operation ID. */
export type Requests = Record<string, object>;

const SHOP = addressToHex('poto1t6wy4ddw9ck570dmpu0q4q7sunq68aa2pea3rx');
const WITH_IBC = { features: ['ibc'], params: { validator_unstaking_blocks: '2419200' } };
/** Time for the fisherman's samples, and for claims and proofs. */
const RELAY_PAUSE_MS = 300;

const each = (ids: string, request: object): Requests => Object.fromEntries(ids.split(' ').map((id) => [id, request]));

const load = async (path: string): Promise<LocalSigner> => signerFromKey((await loadKey(path)).seed);

export async function createNetwork(directory: string): Promise<TestNetwork> {
  const network = await TestNetwork.create(directory, { relays: true, mode: 'product', genesis: WITH_IBC });
  enlargeGenesis(network.home(1).genesis, { accounts: 2, delegators: 0 });
  return network;
}

/** Returns the requests that find its records. */
export async function fillChain(network: TestNetwork): Promise<Requests> {
  const client = new Client(network.node(1).rpc_url);
  const alice = signerFromKey(seedsIn(network.layout.accounts)[0]!);
  return {
    ...(await sendOverIbc(network, client, alice)),
    ...(await crashAnActor(network, client)),
    ...(await delegateAndVote(network, client, alice)),
    ...(await createGroup(client, alice)),
    ...(await serveRelays(network, client, alice)),
    ...(await pay(client, alice)),
  };
}

/** Links a second network, and leaves a packet open. */
async function sendOverIbc(network: TestNetwork, client: Client, alice: LocalSigner): Promise<Requests> {
  const other = await TestNetwork.start(`${network.directory}-other`, { genesis: WITH_IBC });
  const [a, b] = [network, other].map(({ layout, nodes }) => ({
    type: 'potoroo',
    url: nodes[0]!.rpc_url,
    key_file: join(layout.accounts, readdirSync(layout.accounts)[1]!),
  }));
  const config = join(other.directory, 'ibc.json');
  writeFileSync(config, JSON.stringify({ chains: { a, b } }));
  const link = potorooOrThrow('ibc', 'link', 'a', 'b', '--config', config, '--trusting-period', '12h');
  await network.advanceDuring(other.advanceDuring(link)).finally(() => other.stop());
  const [owner, channel] = [await load(network.status.governance!.owner), 'channel-0'];
  const limit = { channel, maxOutflow: 1_000_000_000n, windowMs: 86_400_000 };
  await client.send(owner, messages.setRateLimit({ signer: owner.address, ...limit }));
  await client.send(alice, messages.ibcTransfer({ from: alice.address, channel, receiver: SHOP, amount: 5_000_000n }));
  return { listIbcEntries: { prefix: 'connections/' } };
}

async function crashAnActor(network: TestNetwork, client: Client): Promise<Requests> {
  await potorooOrThrow('actor', 'kill', 'telemetry', '--by', 'throw', '--wait', '--home', network.node(1).home);
  const { name } = await network.until('a crash report', async () => (await client.call(listCrashes)).crashes[0]);
  return { getCrash: { name } };
}

async function delegateAndVote(network: TestNetwork, client: Client, alice: LocalSigner): Promise<Requests> {
  const [operator, owner] = [await load(network.home(1).validatorKey), await load(network.status.governance!.owner)];
  const [signer, validator, voters] = [alice.address, operator.address, messages.REFERENDUM_ADDRESS];
  for (const [name, value] of Object.entries({ referendum_blocks: '100000', message_send_fee_owner: voters }))
    await client.send(owner, messages.changeParameter({ signer: owner.address, name, value }), {
      allow: ['PARAM_RISK:referendum_blocks=100000'],
    });
  const change = messages.changeParameter({ signer: voters, name: 'message_send_fee', value: '5000' });
  for (const message of [
    messages.send({ from: signer, to: validator, amount: 10_000_000n }),
    messages.submitReferendum({ signer, title: 'Halve the fee', messages: [change], maxDeposit: 1_000_000_000n }),
    messages.delegateStake({ signer, validator, amount: 1_000_000_000n }),
    messages.undelegateStake({ signer, validator, amount: 200_000_000n }),
    messages.voteOnReferendum({ signer, id: 1n, option: 'no' }),
  ])
    await client.send(alice, message);
  for (const message of [
    messages.validatorProfile({ signer: validator, name: 'Acme', website: 'https://acme.example', commission: 125 }),
    messages.voteOnReferendum({ signer: validator, validator, id: 1n, option: 'yes' }),
  ])
    await client.send(operator, message);
  return { listDelegations: { delegator: signer }, ...each('proveDelegator getHolding', { address: signer }) };
}

async function createGroup(client: Client, alice: LocalSigner): Promise<Requests> {
  const signer = alice.address;
  const policy = { signer, members: [signer, SHOP], threshold: 2, delayBlocks: 0n };
  const group = messages.groupAddress(policy);
  await client.send(alice, messages.createGroup(policy));
  const message = messages.send({ from: group, to: SHOP, amount: 3_000_000n });
  await client.send(alice, messages.propose({ signer, message }));
  return {
    ...each('getGroup proveGroup', { address: group }),
    ...each('getProposal proveProposal', { group, id: 1 }),
    listProposals: { group },
  };
}

async function serveRelays(network: TestNetwork, client: Client, alice: LocalSigner): Promise<Requests> {
  const terms = { id: '0021', name: 'Ethereum', computeUnits: 1n, methods: [{ name: 'eth_call', units: 5n }] };
  await client.send(alice, messages.service({ signer: alice.address, ...terms }));
  const stake = { amount: 20_000_000_000n, chains: [terms.id], serviceUrl: 'https://rpc.acme.example:443' };
  await client.send(
    alice,
    messages.stake({ actorType: 'gateway', signer: alice.address, publicKey: alice.publicKey, ...stake }),
  );
  const { height, report } = await network.advanceUntil('a claim, a report and a report card', async () => {
    await sleep(RELAY_PAUSE_MS);
    const at = { height: await network.height(1) };
    const { claims } = await client.call(listClaims, at);
    const { reports } = await client.call(listReports, at);
    const { report_cards } = await client.call(listReportCards, at);
    const claimed = reports.find((one) => claims.some((claim) => claim.session_height === one.session_height));
    return claimed && report_cards.length > 0 && { ...at, report: claimed };
  });
  const { fisherman, servicer, application, service, session_height } = report;
  const claim = { servicer, application, service, session_height, height };
  return {
    ...each('listClaims listReports', { servicer, height }),
    ...each('getFisherman listFishermanSessions', { address: fisherman }),
    ...each('getService proveService', { id: terms.id }),
    getApp: { address: application },
    getServicer: { address: servicer },
    getGateway: { address: alice.address },
    getSession: { app_address: application, chain: service },
    proveClaim: claim,
    proveReport: { ...claim, fisherman },
    proveReportCards: { servicer },
    proveSession: { session_height, height },
  };
}

async function pay(client: Client, alice: LocalSigner): Promise<Requests> {
  const transfer = messages.send({ from: alice.address, to: SHOP, amount: 1_500_000n });
  const sign = async () => toHex((await signTransaction(await client.prepare(transfer), alice)).bytes);
  const sent = await client.send(alice, transfer, { memo: '1042' });
  const height = Number(sent.height);
  return {
    ...each('getAccount getBalance getAddress listBalances listTokenBalances', { address: SHOP }),
    ...each('listAccountTxs proveAccount', { address: SHOP }),
    ...each('getBlock listBlockTxs', { height }),
    ...each('listTxs listBlocks', { per_page: 1 }),
    listBalanceChanges: { address: SHOP, sort: 'asc' },
    checkRecipient: { text: '0x71C7656EC7ab88b098defB751B7401B5f6d8976F' },
    getAccountBalances: { addresses: [SHOP, alice.address] },
    getTx: { hash: sent.hash },
    subscribeEvents: { events: 'block', from: height },
    dryRunTx: { sign_bytes: toHex(signedBytes(await client.prepare(transfer))) },
    broadcastTxSync: { raw_hex_bytes: await sign() },
    broadcastTxCommit: { raw_hex_bytes: await sign() },
    broadcastTxsSync: { raw_hex_bytes: [await sign()] },
  };
}
