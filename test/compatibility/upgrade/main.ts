/** Takes a network that an earlier release wrote through every kind of upgrade. See README.md. */

import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { protocolVersion } from '#chain/governance/protocol-state.ts';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { readGenesis } from '#config/genesis-file.ts';
import { PREVIOUS_VERSION } from '#test/e2e/releases.ts';
import { setConfig } from '#test/support/edit-config.ts';
import { MovedSigner } from '#test/support/faults/moved-signer.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { runScenario } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { haltBeforeUnknownVersion, restartFromExport, skipMistypedFeature, syncFromGenesis } from './halts.ts';
import {
  addSecondGateway,
  assertBroadcasts,
  goBackAndReturn,
  relayAcrossVersions,
  startPreviousRelease,
  upgradeLastNode,
  upgradeNodeByNode,
} from './previous-release.ts';
import { assertPaid, relayDuring } from './relays.ts';
import { writeReleasedChain } from './released-chain.ts';
import { transferDuring } from './released-clients.ts';
import { RELEASED_NODE } from './released-validator.ts';
import { readRewardsWithRelease } from './rewards.ts';
import { assertTextRefused, readTextsWithRelease } from './signed-texts.ts';
import { crossVersions, switchTo, UPGRADE_HEIGHT } from './versions.ts';

const USAGE = 'usage: npm run test:e2e -- upgrade -- CHECKOUT --previous CHECKOUT --latest CHECKOUT';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { previous: { type: 'string' }, latest: { type: 'string' } },
});
assert.ok(positionals.length === 1 && values.previous !== undefined && values.latest !== undefined, USAGE);
const locate = (path: string): string => resolve(process.env.INIT_CWD ?? '.', path);
const binOf = (checkout: string): string => join(locate(checkout), 'bin', 'potoroo');
const latest = locate(values.latest);
const [writerBin, previousBin] = [binOf(positionals[0]!), binOf(values.previous)];
/** A network of the `--previous` release goes on with it. An older one continues with the current code at once. */
const isOfPrevious = writerBin === previousBin;

/** Returns the number of relays. @param index differs between calls, so that the client gets new accounts */
function underLoad(network: TestNetwork, index: number, start: () => Promise<unknown>): Promise<number> {
  return relayDuring(network, () => transferDuring(network, index, start()));
}

await runScenario('upgrade', async (context) => {
  const network = await step('the earlier release writes a chain', () =>
    writeReleasedChain(context, writerBin, isOfPrevious ? { script: writerBin } : 'shared'),
  );
  context.defer(() => network.stop());
  const version = protocolVersion(readGenesis(network.home(1).genesis).genesis.params);
  const owner = version > 1 ? network.layout.ownerKey : network.accounts[0]!;

  await step(`${isOfPrevious ? 'that release' : 'the current code'} continues it`, async () => {
    if (version === 1) {
      for (const number of network.numbers)
        setConfig(network.home(number), { upgrade_v2: { height: UPGRADE_HEIGHT, owner } });
    }
    await network.control('start', ...network.numbers);
    assert.ok(version > 1 || (await network.height(1)) < UPGRADE_HEIGHT);
  });
  if (isOfPrevious) await step('three nodes get the current code, one by one', () => upgradeNodeByNode(network));
  // A servicer can miss a window while its node restarts.
  const since = isOfPrevious ? await network.height(1) : undefined;
  let answered = await step(`its rules change, up to version ${PREVIOUS_VERSION}`, () =>
    underLoad(network, 0, () => crossVersions(network, owner, version)),
  );
  await step('the release of that version validates and broadcasts with the current code', async () => {
    if (!isOfPrevious) await startPreviousRelease(network, previousBin);
    await assertTextRefused(network);
    await assertBroadcasts(network);
  });
  answered += await step(`it switches to version ${LATEST_VERSION}, at which the last node is upgraded`, () =>
    underLoad(network, 1, () => switchTo(network, owner, LATEST_VERSION, () => upgradeLastNode(network))),
  );
  await step('released libraries read blocks with signed texts and rewards, and all relays are paid', async () => {
    await readTextsWithRelease(network, latest);
    await readRewardsWithRelease(network, owner, latest);
    await assertPaid(network, answered, since);
  });
  const signer = await step(
    'two validators, their relay roles and a remote signer of the latest release take part',
    async () => {
      await network.control('stop', RELEASED_NODE);
      const moved = await MovedSigner.from(
        network.home(RELEASED_NODE),
        join(context.directory, 'signer'),
        binOf(latest),
      );
      context.defer(() => moved.process.end());
      await network.control('start', RELEASED_NODE);
      addSecondGateway(network, false);
      await goBackAndReturn(network, [2, 3], binOf(latest), () => relayAcrossVersions(network));
      return moved;
    },
  );
  await step('the chain stops for a mistyped feature, and skips it', () => skipMistypedFeature(network, owner));
  await step('a new node syncs from genesis to its halt height', () => syncFromGenesis(network));
  await step('all nodes stop before an unknown version', () => haltBeforeUnknownVersion(network, owner));
  await network.stop();
  cpSync(signer.home.validatorKey, network.home(RELEASED_NODE).validatorKey);
  await step('the exported state starts a new chain', () => restartFromExport(network));
});
