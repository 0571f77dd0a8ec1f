import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import { MsgRecoverClient } from 'cosmjs-types/ibc/core/client/v1/tx';
import { expiryNs } from '#actors/pocket/ibc-relayer/core/client.ts';
import { LightClient } from '#actors/pocket/ibc-relayer/light-client.ts';
import type { CosmosPeer } from '#actors/pocket/ibc-relayer/testing/cosmos-peer.ts';
import { NS_PER_SECOND, toNs } from '#chain/ibc/tendermint/time.ts';
import { updateIbcConfig } from '#config/ibc.ts';
import { until } from '#test/support/command.ts';
import { codeBlocks, pasteIntoShell } from '#test/support/pages.ts';
import { step } from '#test/support/step.ts';
import { cli, WAIT_LIMIT_MS } from '../cosmos/cli.ts';
import { expireClient, openShortLived } from '../cosmos/expiry.ts';
import { deliver, homebound, type Leg, send, watchBalances } from '../cosmos/leg.ts';
import { openSequences, type Party } from '../cosmos/link.ts';
import { DAY_BLOCKS } from '../cosmos/network.ts';
import { advancePast } from '../cosmos/time.ts';
import type { World } from '../cosmos/world.ts';
import { withShortTrust } from '../support/short-trust.ts';

const PAGE = 'docs/ibc/relayer.md';
/** Five days, instead of four. */
const UNSTAKING_BLOCKS = String(5 * DAY_BLOCKS);

/** Opens a channel whose client on the Cosmos chain expires soon. The chains have the manual's names. */
export function prepareRecoveryManual(world: World): Promise<Leg> {
  const { potoroo, cosmos } = world.pairs[0]!;
  const named = (chain: string, party: Party): Party => ({ ...party, user: { ...party.user, chain } });
  return step('recovery-manual: open a channel with a short-lived client', () =>
    openShortLived(world, named('hub', cosmos), named('pocket', potoroo), 50n),
  );
}

/** Lets the client of Potoroo on the Cosmos chain expire, and follows the manual. */
export async function testRecoveryManual({ network, pairs }: World, there: Leg): Promise<void> {
  const { peer } = pairs[0]!;
  const { link } = there;
  const { ownerKey } = network.layout;
  await step('recovery-manual: the unstaking time changes, and the client on ibc-go expires', async () => {
    await network.submit(
      'governance',
      'change-parameter',
      ownerKey,
      'validator_unstaking_blocks',
      UNSTAKING_BLOCKS,
      '--allow',
      `PARAM_RISK:ibc-clients-expire:validator_unstaking_blocks=${UNSTAKING_BLOCKS}`,
    );
    await expireClient(there.to);
    assert.match(await follow(there, 'Find the client'), new RegExp(`--like ${there.to.client.id}\\b`));
  });

  await link.withRelayer(async () => {
    await step('recovery-manual: the relayer keeps a substitute alive beyond its trusting period', () =>
      withShortTrust((periodSeconds) => outliveSubstitute(there, periodSeconds)),
    );
    await step("recovery-manual: ibc-go refuses a substitute with today's unbonding period", async () => {
      // A period of its own keeps the command from copying the linked client.
      const options = ['--max-clock-drift', '1m', '--config', link.config];
      const plain = await cli<{ client: string }>('ibc', 'create-client', 'hub', 'pocket', ...options);
      await assert.rejects(executeProposal(peer, there, plain.client), /does not match substitute client state/);
    });
    await step("recovery-manual: the manual's proposal passes, and the waiting transfer arrives", async () => {
      const assertChanges = await watchBalances(there);
      await send(there, 7n);
      // The recovered client takes this period, and must not expire again.
      const substitute = await follow(there, 'Create a substitute', { options: '--trusting-period 1d' });
      await network.advance();
      const updated = await follow(there, 'Keep the substitute active', { substitute });
      assert.match(updated, new RegExp(`^${substitute} on hub is at height \\d+`));
      await assertChanges(-7n, 0n);
      await executeProposal(peer, there, substitute);
      await until('the acknowledgement', async () => (await openSequences(there.from)).length === 0, WAIT_LIMIT_MS);
      await assertChanges(-7n, 7n);
    });
  });
  await step('recovery-manual: the vouchers go home', () => deliver(homebound(there), 57n));
}

async function outliveSubstitute(there: Leg, periodSeconds: number): Promise<void> {
  const { client } = there.to;
  const periodNs = BigInt(periodSeconds) * NS_PER_SECOND;
  const isCopied = toNs((await client.load()).state.trustingPeriod) === periodNs;
  // A new client needs a recent header.
  await there.from.user.advance();
  const id = await follow(there, 'Create a substitute', {
    options: isCopied ? '' : `--trusting-period ${periodSeconds}s`,
  });
  const substitute = new LightClient(client.host, client.source, id);
  const created = await substitute.load();
  assert.equal(toNs(created.state.trustingPeriod), periodNs);
  await advancePast(there.to, expiryNs(created));
  await substitute.loadActive();
  updateIbcConfig(there.link.config, (content) => ({ ...content, substitutes: [] }));
}

/** A block of the manual, with the real IDs of both clients. */
function readBlock({ to }: Leg, language: string, heading: string, substitute: string): string {
  const block = codeBlocks(PAGE, language).get(heading)!.trim();
  return block.replaceAll(/07-tendermint-[01]/g, (id) => (id.endsWith('0') ? to.client.id : substitute));
}

async function follow(there: Leg, heading: string, { substitute = '', options = '' } = {}): Promise<string> {
  const command = `${readBlock(there, 'sh', heading, substitute)} ${options}`;
  return (await pasteIntoShell(dirname(there.link.config), command)).trim();
}

/** The test chain has no governance module. Its user signs as the authority instead. */
async function executeProposal({ chain, address }: CosmosPeer, there: Leg, substitute: string): Promise<void> {
  const { messages } = JSON.parse(readBlock(there, 'json', 'Replace it on a Cosmos chain', substitute));
  const {
    '@type': typeUrl,
    subject_client_id: subjectClientId,
    substitute_client_id: substituteClientId,
  } = messages[0];
  const message = { subjectClientId, substituteClientId, signer: address };
  await (await chain.account()).send([{ typeUrl, value: MsgRecoverClient.encode(message).finish() }]);
}
