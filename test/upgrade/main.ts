/** Takes a network that an earlier release wrote through every kind of upgrade. See README.md. */

import assert from 'node:assert/strict';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { protocolVersion } from '../../actors/pocket/chain/governance/protocol-state.ts';
import { LATEST_VERSION } from '../../actors/pocket/chain/governance/versions.ts';
import { readGenesis } from '../../config/genesis-file.ts';
import { PREVIOUS_VERSION } from '../e2e/releases.ts';
import { setConfig } from '../support/edit-config.ts';
import type { TestNetwork } from '../support/networks/test-network.ts';
import { ROOT } from '../support/pages.ts';
import type { RunningProcess } from '../support/running-command.ts';
import { runScenario } from '../support/scenario.ts';
import { step } from '../support/step.ts';
import { haltBeforeUnknownVersion, restartFromExport, skipMistypedFeature, syncFromGenesis } from './halts.ts';
import { switchWithOutdatedSigner } from './outdated-signer.ts';
import {
  assertBroadcasts,
  relayAcrossVersions,
  separateRelayRoles,
  startPreviousRelease,
  startRelayRoles,
  upgradeLastNode,
  upgradeNodeByNode,
} from './previous-release.ts';
import { assertPaid, relayDuring } from './relays.ts';
import { writeReleasedChain } from './released-chain.ts';
import { stakeAnotherKey, transferDuring, transferThroughEach } from './released-clients.ts';
import { RELEASED_NODE, ReleasedValidator } from './released-validator.ts';
import { readRewardsWithRelease } from './rewards.ts';
import { assertTextRefused, installWebhook, readTextsWithRelease } from './signed-texts.ts';
import { crossVersions, switchTo, UPGRADE_HEIGHT } from './versions.ts';

const USAGE =
  'usage: npm run test:e2e -- upgrade -- CHECKOUT --previous CHECKOUT [--latest CHECKOUT] [--peer CHECKOUT] [--client CHECKOUT]…';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    peer: { type: 'string' },
    previous: { type: 'string' },
    latest: { type: 'string', default: ROOT },
    client: { type: 'string', multiple: true, default: [ROOT] },
  },
});
assert.ok(positionals.length === 1 && values.previous !== undefined, USAGE);
const locate = (path: string): string => resolve(process.env.INIT_CWD ?? '.', path);
/** The checkouts whose `potoroo/client` is used. */
const clients = values.client.map(locate);
const binOf = (checkout: string): string => join(locate(checkout), 'bin', 'potoroo');
const previous = locate(values.previous);
const [writerBin, previousBin, latestBin] = [binOf(positionals[0]!), binOf(previous), binOf(values.latest)];
/** A network of the `--previous` release goes on with it. An older one continues with the current code at once. */
const isOfPrevious = writerBin === previousBin;

/** Returns the number of relays. @param firstKey differs between calls, so that each client gets new accounts */
function underLoad(network: TestNetwork, firstKey: number, start: () => Promise<unknown>): Promise<number> {
  return relayDuring(network, () => {
    const work = start();
    return Promise.all(clients.map((checkout, index) => transferDuring(network, checkout, firstKey + index, work)));
  });
}

await runScenario('upgrade', async (context) => {
  const network = await step('the earlier release writes a chain', () =>
    writeReleasedChain(context, writerBin, isOfPrevious ? { script: writerBin } : 'shared'),
  );
  const peer = values.peer === undefined ? undefined : new ReleasedValidator(network, locate(values.peer));
  const stop = () => Promise.all([network.stop(), peer?.end()]);
  context.defer(stop);
  const version = protocolVersion(readGenesis(network.home(1).genesis).genesis.params);
  const owner = version > 1 ? network.layout.ownerKey : network.accounts[0]!;

  const deposits = isOfPrevious ? await installWebhook(context, network, previous) : undefined;
  const roles: RunningProcess[] = [];
  const endRoles = () => Promise.all(roles.map((role) => role.end()));
  context.defer(endRoles);

  await step(`${isOfPrevious ? 'that release' : 'the current code'} continues it`, async () => {
    if (version === 1) {
      for (const number of network.numbers)
        setConfig(network.home(number), { upgrade_v2: { height: UPGRADE_HEIGHT, owner } });
    }
    separateRelayRoles(network);
    await network.control('start', ...network.numbers);
    roles.push(...startRelayRoles(network, previousBin));
    assert.ok(version > 1 || (await network.height(1)) < UPGRADE_HEIGHT);
    await peer?.start();
  });
  if (isOfPrevious) await step('three nodes get the current code, one by one', () => upgradeNodeByNode(network));
  // A servicer can miss a window while its node restarts.
  const since = isOfPrevious ? await network.height(1) : undefined;
  let answered = await step(`its rules change, up to version ${PREVIOUS_VERSION}`, () =>
    underLoad(network, 0, () => Promise.all([crossVersions(network, owner, version), peer?.upgradeAtSwitch()])),
  );
  await step('the release of that version validates and broadcasts with the current code', async () => {
    if (!isOfPrevious) await startPreviousRelease(network, previousBin);
    await assertTextRefused(network);
    await transferThroughEach(network);
    await stakeAnotherKey(network, clients[0]!);
    await assertBroadcasts(network);
  });
  answered += await step(`it switches to version ${LATEST_VERSION}, at which the last node is upgraded`, async () => {
    await peer?.upgradeSigner();
    return underLoad(network, clients.length, () =>
      switchTo(network, owner, LATEST_VERSION, () => upgradeLastNode(network)),
    );
  });
  await step('released programs work on blocks with signed texts and rewards, and all relays are paid', async () => {
    answered += await relayAcrossVersions(network);
    const hash = await readTextsWithRelease(network, previous);
    if (deposits) await network.until('the extension reports the deposit', () => deposits.includes(hash));
    await readRewardsWithRelease(network, owner, previous);
    await assertPaid(network, answered, since);
    for (const role of roles) role.assertRunning();
    await endRoles();
    setConfig(network.home(RELEASED_NODE), { extensions: [] });
    await network.restartAs(RELEASED_NODE, 'shared');
    await network.reaches(await network.advance());
  });
  await step('the chain stops for a mistyped feature, and skips it', () => skipMistypedFeature(network, owner));
  await step('a new node syncs from genesis to its halt height', () => syncFromGenesis(network));
  await step('all nodes stop before an unknown version', () => haltBeforeUnknownVersion(network, owner));
  await stop();
  await step('the exported state starts a new chain', () => restartFromExport(network));
  await step('a released signer is reported before the switch', () =>
    switchWithOutdatedSigner(context, previousBin, latestBin),
  );
});
