import assert from 'node:assert/strict';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { pinGenesis } from '#config/genesis-file.ts';
import * as Sdk from '#sdk/client.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { pay } from './commands.ts';
import { RELEASED_NODE } from './released-validator.ts';

/** As much as each of the four validators has. */
const STAKE_UPOKT = 15_000_000_000n;

export function importClient(root: string): Promise<typeof Sdk> {
  return import(pathToFileURL(join(root, 'dist', 'client', 'index.js')).href);
}

/** Sends one transfer after the other, which drives the chain, until `work` has ended. */
export async function transferDuring(network: TestNetwork, index: number, work: Promise<unknown>): Promise<void> {
  const { Client, messages, signerFromKey } = Sdk;
  const client = new Client(network.node(2).rpc_url);
  const [signer, recipient] = [signerFromKey(testKey(10 + index).seed), testKey(20 + index)];
  await pay(network, signer.address, 1_000_000_000);
  const transfer = () =>
    client.send(signer, messages.send({ from: signer.address, to: recipient.address, amount: 1n }));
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
  console.log(`the client sent ${proven.amount} transfers meanwhile, and verified the recipient's balance`);
}

/** Pays with the current client through each node alone, whatever its release, and through all of them. */
export async function transferThroughEach(network: TestNetwork): Promise<void> {
  const urls = network.nodes.map(({ rpc_url }) => rpc_url);
  const clients = [...urls, urls, urls.toReversed()].map((some) => new Sdk.Client(some));
  const [signer, { address: to }] = [Sdk.signerFromKey(testKey(50).seed), testKey(51)];
  await pay(network, signer.address, 1_000_000_000);
  const message = Sdk.messages.send({ from: signer.address, to, amount: 1n });
  await Promise.all(clients.map((client) => client.send(signer, message)));
  const last = await Promise.all(clients.map(async (client) => client.submit(await client.sign(signer, message))));
  // Another node may have confirmed a transfer that the first one has yet to commit.
  await network.reaches(Math.max(...last.map(({ height }) => Number(height))));
  assert.equal(await clients[0]!.balance(to), BigInt(2 * clients.length));
}

/** Stakes a fifth validator that never runs, with the client and the node of a release. Until it is unstaked, each block needs all four signers. */
export async function stakeAnotherKey(network: TestNetwork, checkout: string): Promise<void> {
  const { Client, messages, signerFromKey } = await importClient(checkout);
  const client = new Client(network.node(RELEASED_NODE).rpc_url);
  const [output, { publicKey, address }] = [signerFromKey(testKey(2).seed), signerFromKey(testKey(3).seed)];
  const actor = { signer: output.address, actorType: 'validator' } as const;
  await pay(network, output.address, 2 * Number(STAKE_UPOKT));
  await client.send(output, messages.stake({ ...actor, publicKey, amount: STAKE_UPOKT, serviceUrl: '127.0.0.1:1' }));
  assert.equal((await client.actor('validator', address))?.stakedAmount, STAKE_UPOKT);
  const { height } = await client.send(output, messages.unstake({ ...actor, address }));
  const trusted = await client.trustGenesis(pinGenesis(network.home(1).genesis).source.sha256);
  const proven = await client.verifiedBalance(output.address, trusted, { minHeight: height });
  assert.equal(proven.amount, await client.balance(output.address, { height: proven.height }));
  console.log(`the client of ${checkout} staked and unstaked a validator with another key`);
}
