/** `npm run test:e2e -- ibc-relayer -- [PART…] [--packets 300] [--seed 1] [--seeds 1]`. See ../README.md. */

import assert from 'node:assert/strict';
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
import { testFaults } from './faults.ts';
import { testRecoveryManual } from './recovery-manual.ts';
import type { Setup } from './setup.ts';

const { positionals, values: flags } = parseArgs({
  allowPositionals: true,
  options: {
    packets: { type: 'string', default: '300' },
    seed: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '1' },
  },
});

/** They run at the same time, each with a Cosmos chain of its own. */
const PARTS: Record<string, (setup: Setup) => Promise<void>> = {
  checks: testChecks,
  backlog: (setup) => testBacklog(setup, Number(flags.packets)),
  recovery: testRecoveryManual,
};

const chosen = chooseParts([...Object.keys(PARTS), 'faults'], positionals);
/** The part `faults` has a Potoroo network of its own, because that must be idle. */
const sharing = chosen.filter((name) => name !== 'faults');
assert.match(
  `${flags.seed} ${flags.seeds}`,
  /^\d{1,9} [1-9]\d?$/,
  '--seed must be a whole number, and --seeds 1 to 99',
);
const seeds = Array.from({ length: Number(flags.seeds) }, (_, i) => Number(flags.seed) + i);
const program = buildProgram('chain10');

async function runParts(network: Network, directory: string): Promise<void> {
  await step('start Potoroo, and turn IBC on', () => network.localnet.start().then(() => network.activateIbc()));
  const keyFile = join(directory, 'cosmos-relayer.json');
  const key = await cli<{ cosmos_address: string }>('ibc', 'key', 'create', keyFile, '--unencrypted');
  const shared = { network, program, keyFile, relayerAddress: key.cosmos_address };
  await allEnded(sharing.map((name) => PARTS[name]!({ ...shared, directory: join(directory, name) })));
  await step('db check passes, with its token audit', () => cli('db', 'check', '--home', network.layout.home(1)));
}

await runScenario('ibc-relayer', ({ directory }) =>
  allEnded([
    ...(sharing.length > 0 ? [withNetwork(directory, (network) => runParts(network, directory), 1)] : []),
    ...(chosen.includes('faults') ? [testFaults(program, join(directory, 'faults'), seeds)] : []),
  ]),
);
