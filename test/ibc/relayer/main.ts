/** `npm run test:e2e -- ibc-relayer -- [PART…] [--packets 300]`. See ../README.md. */

import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { chooseParts, runScenario } from '../../support/scenario.ts';
import { step } from '../../support/step.ts';
import { cli } from '../cosmos/cli.ts';
import { type Network, withNetwork } from '../cosmos/network.ts';
import { buildProgram } from '../cosmos/programs.ts';
import { allEnded } from '../cosmos/world.ts';
import { testBacklog } from './backlog.ts';
import { testChecks } from './checks.ts';
import { testRecoveryManual } from './recovery-manual.ts';
import type { Setup } from './setup.ts';

const { positionals, values: flags } = parseArgs({
  allowPositionals: true,
  options: { packets: { type: 'string', default: '300' } },
});

/** They run at the same time, each with a Cosmos chain of its own. */
const PARTS: Record<string, (setup: Setup) => Promise<void>> = {
  checks: testChecks,
  backlog: (setup) => testBacklog(setup, Number(flags.packets)),
  recovery: testRecoveryManual,
};

const chosen = chooseParts(Object.keys(PARTS), positionals);
const program = buildProgram('chain10');

async function runParts(network: Network, directory: string): Promise<void> {
  await step('start Potoroo, and turn IBC on', () => network.localnet.start().then(() => network.activateIbc()));
  const keyFile = join(directory, 'cosmos-relayer.json');
  const key = await cli<{ cosmos_address: string }>('ibc', 'key', 'create', keyFile, '--unencrypted');
  const shared = { network, program, keyFile, relayerAddress: key.cosmos_address };
  await allEnded(chosen.map((name) => PARTS[name]!({ ...shared, directory: join(directory, name) })));
  await step('db check passes, with its token audit', () => cli('db', 'check', '--home', network.layout.home(1)));
}

await runScenario('ibc-relayer', ({ directory }) =>
  withNetwork(directory, (network) => runParts(network, directory), 1),
);
