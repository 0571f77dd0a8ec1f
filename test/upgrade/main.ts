/** Takes a network that an earlier release wrote through every kind of upgrade. See README.md. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { toHex } from '../../actors/pocket/chain/encoding/hex.ts';
import { protocolVersion } from '../../actors/pocket/chain/governance/protocol-state.ts';
import { LATEST_VERSION } from '../../actors/pocket/chain/governance/versions.ts';
import { POOL_DAO } from '../../actors/pocket/chain/state/pools.ts';
import { readGenesis } from '../../config/genesis-file.ts';
import { localnetLayout } from '../../local-network/files.ts';
import { prepareNetwork } from '../../local-network/setup/network.ts';
import { PREVIOUS_VERSION } from '../e2e/releases.ts';
import { setConfig } from '../support/edit-config.ts';
import { WITH_OUTAGES } from '../support/networks/chain-driver.ts';
import { TestNetwork } from '../support/networks/test-network.ts';
import { ROOT } from '../support/pages.ts';
import { startBackend } from '../support/relays/fixture.ts';
import type { RunningProcess } from '../support/running-command.ts';
import { runScenario, type ScenarioContext } from '../support/scenario.ts';
import { step } from '../support/step.ts';
import { run } from './commands.ts';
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
import { assertPaid, relayDuring, SERVICE, serveBodies } from './relays.ts';
import { stakeAnotherKey, transferDuring, transferThroughEach } from './released-clients.ts';
import { RELEASED_NODE, ReleasedValidator } from './released-validator.ts';
import { readRewardsWithRelease } from './rewards.ts';
import { assertTextRefused, installWebhook, readTextsWithRelease } from './signed-texts.ts';
import { crossVersions, switchTo, UPGRADE_HEIGHT } from './versions.ts';

/** The miners run in the validators, so blocks are slow whenever they are. They look for a new one every second. */
const GENESIS = {
  ...WITH_OUTAGES,
  block_interval_ms: 500,
  // The local network of 0.1.0 has no treasury.
  pools: [{ address: toHex(POOL_DAO), amount: '100000000000000' }],
  params: {
    claim_window_close_offset: '8',
    proof_window_close_offset: '8',
    app_unstaking_blocks: '60',
    servicer_unstaking_blocks: '60',
  },
};
const USAGE =
  'usage: npm run test:e2e -- upgrade -- CHECKOUT --previous CHECKOUT [--peer CHECKOUT] [--client CHECKOUT]…';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    peer: { type: 'string' },
    previous: { type: 'string' },
    client: { type: 'string', multiple: true, default: [ROOT] },
  },
});
assert.ok(positionals.length === 1 && values.previous !== undefined, USAGE);
const locate = (path: string): string => resolve(process.env.INIT_CWD ?? '.', path);
/** The checkouts whose `potoroo/client` is used. */
const clients = values.client.map(locate);
const previous = locate(values.previous);
const previousBin = join(previous, 'bin', 'potoroo');
/** A network of the `--previous` release goes on with it. An older one continues with the current code at once. */
const isOfPrevious = locate(positionals[0]!) === previous;

async function writeOlderChain(context: ScenarioContext): Promise<TestNetwork> {
  const [directory, genesis] = [join(context.directory, 'net'), join(context.directory, 'entries.json')];
  writeFileSync(genesis, JSON.stringify(GENESIS));
  const service = `${SERVICE}=${await startBackend(context, serveBodies)}`;
  const bin = join(locate(positionals[0]!), 'bin', 'potoroo');
  await run(
    bin,
    'localnet',
    '--dir',
    directory,
    '--genesis',
    genesis,
    '--service',
    service,
    '--blocks',
    '8',
    '--load',
    '5',
  );
  return TestNetwork.adopt(
    directory,
    await prepareNetwork(localnetLayout(directory), { tree: 'always' }),
    isOfPrevious ? { script: previousBin } : 'shared',
  );
}

/** Returns the number of relays. @param firstKey differs between calls, so that each client gets new accounts */
function underLoad(network: TestNetwork, firstKey: number, start: () => Promise<unknown>): Promise<number> {
  return relayDuring(network, () => {
    const work = start();
    return Promise.all(clients.map((checkout, index) => transferDuring(network, checkout, firstKey + index, work)));
  });
}

await runScenario('upgrade', async (context) => {
  const network = await step('the earlier release writes a chain', () => writeOlderChain(context));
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
  await step('a released signer is reported before the switch', () => switchWithOutdatedSigner(context, previousBin));
});
