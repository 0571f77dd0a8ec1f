import assert from 'node:assert/strict';
import { homeLayout } from '#config/home-layout.ts';
import { loadKey } from '#keys/keystore.ts';
import { Client, messages, signerFromKey } from '#sdk/client.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';

/** A thirtieth of a genesis stake, so that the same validators are a quorum afterwards. */
const RAISE_UPOKT = 500_000_000n;

/** Raises the first validator's power, and waits for the epoch that records it. */
export async function changePower(network: TestNetwork): Promise<void> {
  const { rpc_url, home, address } = network.node(1);
  const client = new Client(rpc_url);
  const owner = signerFromKey((await loadKey(network.layout.ownerKey)).seed);
  const validator = signerFromKey((await loadKey(homeLayout(home).validatorKey)).seed);
  const { stakedAmount, serviceUrl, nextLeaderWeight } =
    (await client.actor('validator', address)) ?? assert.fail('not a validator');
  const amount = stakedAmount + RAISE_UPOKT;
  await client.send(owner, messages.send({ from: owner.address, to: address, amount: 2n * RAISE_UPOKT }));
  await client.send(validator, messages.editStake({ signer: address, actorType: 'validator', amount, serviceUrl }));
  await network.advanceUntil('the next epoch', async () =>
    (await client.epoch())?.nextLeaders.some(({ weight }) => weight >= nextLeaderWeight! + RAISE_UPOKT),
  );
}
