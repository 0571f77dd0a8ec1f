import assert from 'node:assert/strict';
import { send, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { transactionHash } from '#chain/transactions/transaction.ts';
import { readGenesis } from '#config/genesis-file.ts';
import { homeLayout } from '#config/home-layout.ts';
import { PREVIOUS_VERSION } from '#test/e2e/releases.ts';
import { postJson } from '#test/support/http.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { govern, pay } from './commands.ts';
import { assertHolderMessagesRefused, HOLDER_FUNDS, sendHolderMessages } from './token-holders.ts';

/** Where a chain of version 1 switches to version 2. */
export const UPGRADE_HEIGHT = 50;
/** The result code of a replayed transaction. */
const TX_COMMITTED = 95;
/** In an order that their conditions allow. */
const CHANGES = {
  message_send_fee: 20_000,
  blocks_per_session: 12,
  proof_window_close_offset: 10,
  claim_window_close_offset: 10,
};

/** Switches to a version while the replay window holds transfers, and checks that those of both versions stay in it. */
export async function switchTo(
  network: TestNetwork,
  owner: string,
  version: number,
  atSwitch?: () => Promise<void>,
): Promise<void> {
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
  await pay(network, sender.hex, 1_000_000);
  const before = await commit(`before ${version}`);
  const upgrade = await govern(network, owner, 'upgrade', String(version), 'next');
  await network.reaches(upgrade.activation_height - 1, [1]);
  await atSwitch?.();
  // Node 2 gets the messages that need the new version.
  await network.reaches(upgrade.activation_height, [1, 2]);
  const after = await commit(`after ${version}`);
  assert.deepEqual([await submit(before), await submit(after)], [TX_COMMITTED, TX_COMMITTED]);
  console.log(`the network switched to version ${version} at height ${upgrade.activation_height}, and refuses replays`);
}

/** Changes parameters and a feature, and goes through every later version up to the previous one. */
export async function crossVersions(network: TestNetwork, owner: string, from: number): Promise<void> {
  if (from === 1) await network.reaches(UPGRADE_HEIGHT);
  for (const [name, value] of Object.entries(CHANGES))
    await govern(network, owner, 'change-parameter', name, name.endsWith('_fee') ? `${value}upokt` : String(value));
  const feature = await govern(network, owner, 'feature', 'burn_fees', 'on', 'next');
  await pay(network, network.node(1).address, HOLDER_FUNDS);
  if (!hasRule(from, 'delegation')) await assertHolderMessagesRefused(network);
  for (let version = Math.max(from, 2) + 1; version <= PREVIOUS_VERSION; version++)
    await switchTo(network, owner, version);
  await sendHolderMessages(network);
  await network.reaches(feature.activation_height, network.running);
  const { protocol_version, features } = await network.json('query', 'params');
  assert.deepEqual([protocol_version, features[0].enabled], [PREVIOUS_VERSION, true]);
  assert.equal((await pay(network, testKey(1).hex, 1)).fee, '20000');
  console.log(`the network runs version ${PREVIOUS_VERSION}, with another fee, session length and feature`);
}
