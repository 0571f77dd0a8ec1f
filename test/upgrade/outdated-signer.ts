import assert from 'node:assert/strict';
import { join } from 'node:path';
import { listBlocks } from '../../actors/pocket/api/routes/blocks.ts';
import { getHealth } from '../../actors/pocket/api/routes/node.ts';
import { RULES_SINCE } from '../../actors/pocket/chain/governance/versions.ts';
import { potoroo } from '../support/command.ts';
import { MovedSigner } from '../support/faults/moved-signer.ts';
import { TestNetwork } from '../support/networks/test-network.ts';
import type { ScenarioContext } from '../support/scenario.ts';
import { govern } from './commands.ts';

/**
 * Switches a validator to two phases while its remote signer runs a release without them.
 * @param latestBin a release with two phases. It runs the other validator, which every block needs, and later the
 * signer. The current code then continues both homes.
 */
export async function switchWithOutdatedSigner(
  context: ScenarioContext,
  bin: string,
  latestBin: string,
): Promise<void> {
  const directory = join(context.directory, 'outdated-signer');
  const network = await TestNetwork.create(directory, {
    validators: 2,
    mode: (number) => (number === 2 ? { script: latestBin } : 'shared'),
    genesis: { protocol_version: RULES_SINCE.twoPhases - 1 },
  });
  const signer = await MovedSigner.from(network.home(1), join(directory, 'signer'), bin);
  const stop = () => Promise.all([network.stop(), signer.process.end()]);
  context.defer(stop);
  const health = () => network.client(1).call(getHealth, undefined);
  const reports = async (reason: RegExp) => (await health()).reasons.some((one) => reason.test(one));
  const isWarned = async () => {
    const { stdout } = await potoroo('status', '--home', network.home(1).home);
    return /^warning +the remote signer lacks/m.test(stdout);
  };
  const nextRound = async () => {
    await network.advance();
    return (await network.client(1).call(listBlocks, { per_page: 1, sort: 'desc' })).blocks[0]!.round;
  };

  await network.control('start', ...network.numbers);
  await network.advance();
  await network.until('the warning before a version is scheduled', isWarned);
  assert.equal(await reports(/SIGNER_OUTDATED/), false);
  const upgrade = await govern(network, network.layout.ownerKey, 'upgrade', String(RULES_SINCE.twoPhases), 'next');
  const early = new RegExp(`^protocol: SIGNER_OUTDATED.* begins at block ${upgrade.activation_height}$`);
  await network.until('the report before the switch', () => reports(early));

  await network.advanceTo(upgrade.activation_height);
  assert.ok((await nextRound()) > 0, 'the chain goes on with three phases');

  const decideInRoundZero = () => network.advanceUntil('a decision in round 0', async () => (await nextRound()) === 0);
  await signer.upgrade(latestBin);
  await network.until('the end of the report', async () => !(await reports(/SIGNER_OUTDATED/)));
  await decideInRoundZero();

  await Promise.all([signer.upgrade(), network.restartAs(2, 'shared')]);
  await decideInRoundZero();
  await network.assertAgreement();
  await stop();
}
