/** Takes a network that an earlier release wrote through every kind of upgrade. See README.md. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { protocolVersion } from '../../actors/pocket/chain/governance/protocol-state.ts';
import { readGenesis } from '../../config/genesis-file.ts';
import { localnetLayout } from '../../local-network/files.ts';
import { prepareNetwork } from '../../local-network/setup/network.ts';
import { setConfig } from '../support/edit-config.ts';
import { WITH_OUTAGES } from '../support/networks/chain-driver.ts';
import { TestNetwork } from '../support/networks/test-network.ts';
import { ROOT } from '../support/pages.ts';
import { startBackend } from '../support/relays/fixture.ts';
import { runScenario, type ScenarioContext } from '../support/scenario.ts';
import { step } from '../support/step.ts';
import { run } from './commands.ts';
import { haltBeforeUnknownVersion, restartFromExport, skipMistypedFeature, syncFromGenesis } from './halts.ts';
import { assertBroadcasts, RELEASED_NODE, relayAcrossVersions, startLatestRelease } from './latest-release.ts';
import { assertPaid, relayDuring, SERVICE, serveBodies } from './relays.ts';
import { stakeAnotherKey, transferDuring, transferThroughEach } from './released-clients.ts';
import { ReleasedValidator } from './released-validator.ts';
import { crossVersions, UPGRADE_HEIGHT } from './versions.ts';

/** The miners run in the validators, so blocks are slow whenever they are. They look for a new one every second. */
const GENESIS = {
  ...WITH_OUTAGES,
  block_interval_ms: 500,
  params: {
    claim_window_close_offset: '8',
    proof_window_close_offset: '8',
    app_unstaking_blocks: '60',
    servicer_unstaking_blocks: '60',
  },
};
const USAGE =
  'usage: npm run test:e2e -- upgrade -- CHECKOUT [--peer CHECKOUT] [--latest CHECKOUT] [--client CHECKOUT]…';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    peer: { type: 'string' },
    latest: { type: 'string', default: ROOT },
    client: { type: 'string', multiple: true, default: [ROOT] },
  },
});
assert.equal(positionals.length, 1, USAGE);
const locate = (path: string): string => resolve(process.env.INIT_CWD ?? '.', path);
/** The checkouts whose `potoroo/client` is used. */
const clients = values.client.map(locate);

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
  return TestNetwork.adopt(directory, await prepareNetwork(localnetLayout(directory), { tree: 'always' }));
}

await runScenario('upgrade', async (context) => {
  const network = await step('the earlier release writes a chain', () => writeOlderChain(context));
  const peer = values.peer === undefined ? undefined : new ReleasedValidator(network, locate(values.peer));
  const stop = () => Promise.all([network.stop(), peer?.end()]);
  context.defer(stop);
  const version = protocolVersion(readGenesis(network.home(1).genesis).genesis.params);
  const owner = version > 1 ? network.layout.ownerKey : network.accounts[0]!;

  await step('the current code continues it', async () => {
    if (version === 1) {
      for (const number of network.numbers)
        setConfig(network.home(number), { upgrade_v2: { height: UPGRADE_HEIGHT, owner } });
    }
    await network.control('start', ...network.numbers);
    assert.ok(version > 1 || (await network.height(1)) < UPGRADE_HEIGHT);
    await peer?.start();
  });
  await step('it crosses every later version, and the relays of that time are paid', async () => {
    const answered = await relayDuring(network, () => {
      const work = Promise.all([crossVersions(network, owner, version), peer?.upgradeAtSwitch()]);
      return Promise.all(clients.map((checkout, index) => transferDuring(network, checkout, index, work)));
    });
    await assertPaid(network, answered);
  });
  await step('the latest release validates, broadcasts and relays with the current code', async () => {
    await startLatestRelease(network, locate(values.latest));
    await assertPaid(network, await relayAcrossVersions(network));
    await transferThroughEach(network);
    await stakeAnotherKey(network, clients[0]!);
    await assertBroadcasts(network);
    await network.restartAs(RELEASED_NODE, 'shared');
    await network.reaches(await network.advance());
  });
  await step('the chain stops for a mistyped feature, and skips it', () => skipMistypedFeature(network, owner));
  await step('a new node syncs from genesis to its halt height', () => syncFromGenesis(network));
  await step('all nodes stop before an unknown version', () => haltBeforeUnknownVersion(network, owner));
  await stop();
  await step('the exported state starts a new chain', () => restartFromExport(network));
});
