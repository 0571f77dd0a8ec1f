import assert from 'node:assert/strict';
import { MsgRecoverClient } from 'cosmjs-types/ibc/core/client/v1/tx';
import { clientStatus, expiryNs } from '../../../actors/pocket/ibc-relayer/core/client.ts';
import { LightClient } from '../../../actors/pocket/ibc-relayer/light-client.ts';
import { type CosmosPeer, startCosmosPeer } from '../../../actors/pocket/ibc-relayer/testing/cosmos-peer.ts';
import { listKeys } from '../../../actors/pocket/keys/keystore.ts';
import { until } from '../../support/command.ts';
import { codeBlocks, pasteIntoShell } from '../../support/pages.ts';
import { step } from '../../support/step.ts';
import { cli, WAIT_LIMIT_MS } from '../cosmos/cli.ts';
import { deliver, homebound, outbound, send, watchBalances } from '../cosmos/leg.ts';
import { Link, openSequences } from '../cosmos/link.ts';
import { cosmosUser, potorooUser } from '../cosmos/users.ts';
import type { Setup } from './setup.ts';

const PAGE = 'docs/ibc/recovery.md';
/** On a busy machine, `ibc link` can take 50 s from its start to the first update of the client. */
const TRUSTING_PERIOD = '90s';
/** Three weeks, instead of two. */
const UNSTAKING_BLOCKS = '3628800';

/** Lets the client of Potoroo on a Cosmos chain expire, and follows the manual. */
export async function testRecoveryManual({ network, program, keyFile, relayerAddress, directory }: Setup) {
  const peer = await startCosmosPeer(program, 'hub-1', [relayerAddress]);
  const key = (await listKeys(network.layout.accounts)).keys[1]!;
  const { ownerKey } = network.layout;
  const pocket = {
    user: { ...potorooUser(network, key), chain: 'pocket' },
    endpoint: [network.url, '--key-file', ownerKey],
  };
  const hub = {
    user: { ...cosmosUser(peer), chain: 'hub' },
    endpoint: [peer.url, '--key-file', keyFile, '--gas-price', '0.025stake'],
  };
  const link = await step('recovery: open a channel', () =>
    Link.open(directory, hub, pocket, { trustingPeriod: TRUSTING_PERIOD }),
  );
  const there = outbound(link.from(pocket.user));
  const { client } = there.to;
  const follow = (heading: string) => pasteIntoShell(directory, codeBlocks(PAGE, 'sh').get(heading)!);

  await step('recovery: the unstaking time changes, and the client on ibc-go expires', async () => {
    await deliver(there, 50n);
    await network.submit('governance', 'change-parameter', ownerKey, 'validator_unstaking_blocks', UNSTAKING_BLOCKS);
    await until('the client expires', async () => clientStatus(await client.load()) === 'expired', WAIT_LIMIT_MS);
    assert.match(await follow('Find the client'), /--like 07-tendermint-0/);
  });
  const assertChanges = await watchBalances(there);
  await send(there, 7n);

  await link.withRelayer(async () => {
    await step('recovery: the relayer keeps the substitute alive beyond its trusting period', async () => {
      const id = (await follow('Create a substitute')).trim();
      const substitute = new LightClient(client.host, client.source, id);
      const firstExpiryNs = expiryNs(await substitute.load());
      await until('the vote ends', async () => (await peer.chain.head()).timeNs > firstExpiryNs, WAIT_LIMIT_MS);
      assert.equal(clientStatus(await substitute.load()), 'active');
      assert.match(await follow('Keep the substitute active'), /^07-tendermint-1 on hub is at height \d+/);
    });
    await step("recovery: ibc-go refuses a substitute with today's unbonding period", async () => {
      const plain = await cli<{ client: string }>('ibc', 'create-client', 'hub', 'pocket', '--config', link.config);
      await assert.rejects(executeProposal(peer, plain.client), /does not match substitute client state/);
    });
    await step("recovery: the manual's proposal passes, and the waiting transfer arrives", async () => {
      await assertChanges(-7n, 0n);
      await executeProposal(peer);
      await until('the acknowledgement', async () => (await openSequences(there.from)).length === 0, WAIT_LIMIT_MS);
      await assertChanges(-7n, 7n);
    });
  });
  await step('recovery: the vouchers go home', () => deliver(homebound(there), 57n));
  await Promise.all([link.close(), peer.stop()]);
}

/** The test chain has no governance module. Its user signs as the authority instead. */
async function executeProposal({ chain, address }: CosmosPeer, otherSubstitute?: string): Promise<void> {
  const { messages } = JSON.parse(codeBlocks(PAGE, 'json').get('On a Cosmos chain')!);
  const { '@type': typeUrl, subject_client_id: subjectClientId, substitute_client_id } = messages[0];
  const message = { subjectClientId, substituteClientId: otherSubstitute ?? substitute_client_id, signer: address };
  await (await chain.account()).send([{ typeUrl, value: MsgRecoverClient.encode(message).finish() }]);
}
