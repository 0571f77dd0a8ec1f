/** Upgrades a network that the latest release has created, with no change of its protocol version. See README.md. */
import assert from 'node:assert/strict';
import { join, resolve } from 'node:path';
import { MovedSigner } from '#test/support/faults/moved-signer.ts';
import { runScenario } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { syncFromGenesis } from './halts.ts';
import {
  addSecondGateway,
  goBackAndReturn,
  relayAcrossVersions,
  startRelayRoles,
  upgradeNodeByNode,
} from './previous-release.ts';
import { assertPaid, relayDuring } from './relays.ts';
import { writeReleasedChain } from './released-chain.ts';
import { stakeAnotherKey, transferDuring } from './released-clients.ts';
import { awaitProposal, RELEASED_NODE } from './released-validator.ts';
import { readRewardsWithRelease } from './rewards.ts';
import { fundWallet, installWebhook, readTextsWithRelease } from './signed-texts.ts';

/** Transfers for each block, without a pause. */
const LOAD = { transfers: 100, pauseMs: 0 };

assert.ok(process.argv[2], 'usage: npm run test:e2e -- upgrade-latest -- CHECKOUT');
const release = resolve(process.env.INIT_CWD ?? '.', process.argv[2]);
const bin = join(release, 'bin', 'potoroo');

await runScenario('upgrade-latest', async (context) => {
  const network = await step('the release writes a chain', () => writeReleasedChain(context, bin, { script: bin }));
  context.defer(() => network.stop());
  const deposits = await installWebhook(context, network, release);
  const signer = await MovedSigner.from(network.home(RELEASED_NODE), join(context.directory, 'signer'), bin);
  context.defer(() => signer.process.end());
  addSecondGateway(network, true);
  await network.control('start', ...network.numbers);
  const roles = startRelayRoles(network);
  context.defer(() => Promise.all(roles.map((role) => role.end())));

  await step('a current gateway and servicer work with released nodes, gateways and servicers', async () => {
    const since = await network.height(1);
    await assertPaid(network, await relayAcrossVersions(network), since);
  });
  await step('three nodes get the current code, one by one, under load', async () => {
    await network.advanceDuring(upgradeNodeByNode(network), { ...LOAD, via: RELEASED_NODE });
    await network.assertAgreement();
  });
  await step('two validators of each release commit', () => goBackAndReturn(network, [3], bin));
  await step('the released client works with the released node', () => stakeAnotherKey(network, release));
  await step('the last node gets it too, and keeps its signer and its extension', async () => {
    await network.advanceDuring(network.restartAs(RELEASED_NODE, 'product'), { ...LOAD, via: 1 });
    await network.assertAgreement();
    await awaitProposal(network);
    await fundWallet(network);
    const hash = await readTextsWithRelease(network, release);
    await network.until('the extension reports the deposit', () => deposits.includes(hash));
  });
  await step('the released client reads rewards, and all relays are paid', async () => {
    const since = await network.height(1);
    const rewards = () => readRewardsWithRelease(network, network.layout.ownerKey, release);
    const answered = await relayDuring(network, () => transferDuring(network, 0, rewards()));
    await assertPaid(network, answered, since);
    for (const role of roles) role.assertRunning();
  });
  await step("the current code continues the signer's home", async () => {
    await signer.upgrade();
    await awaitProposal(network);
  });
  await step('a new node syncs from genesis to its halt height', () => syncFromGenesis(network));
});
