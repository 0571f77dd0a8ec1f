/** `npm run test:e2e -- ibc-relayer -- [PART…]`. See ../README.md. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { step } from '../../support/step.ts';
import { cli } from '../cosmos/cli.ts';
import { type Network, withNetwork } from '../cosmos/network.ts';
import { buildProgram } from '../cosmos/programs.ts';
import { allEnded } from '../cosmos/world.ts';
import { testBacklog } from './backlog.ts';
import { testChecks } from './checks.ts';
import { testRecoveryManual } from './recovery-manual.ts';
import type { Setup } from './setup.ts';

/** They run at the same time, each with a Cosmos chain of its own. */
const PARTS: Record<string, (setup: Setup) => Promise<void>> = {
  checks: testChecks,
  backlog: testBacklog,
  recovery: testRecoveryManual,
};

const chosen = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(PARTS);
const unknown = chosen.find((name) => !Object.hasOwn(PARTS, name));
if (unknown !== undefined) {
  console.error(`"${unknown}" is not one of ${Object.keys(PARTS).join(', ')}.`);
  process.exit(2);
}

// Exit handlers stop the node and the Cosmos chains.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

const program = buildProgram('chain10');
const directory = mkdtempSync(join(tmpdir(), 'potoroo-ibc-relayer-'));
console.log(`The logs are in ${directory}, which is removed if the test passes.`);

async function runParts(network: Network): Promise<void> {
  await step('start Potoroo, and turn IBC on', () => network.localnet.start().then(() => network.activateIbc()));
  const keyFile = join(directory, 'cosmos-relayer.json');
  const key = await cli<{ cosmos_address: string }>('ibc', 'key', 'create', keyFile, '--unencrypted');
  const shared = { network, program, keyFile, relayerAddress: key.cosmos_address };
  await allEnded(chosen.map((name) => PARTS[name]!({ ...shared, directory: join(directory, name) })));
  await step('db check passes, with its token audit', () => cli('db', 'check', '--home', network.layout.home(1)));
}

await withNetwork(directory, runParts, 1);
rmSync(directory, { recursive: true, force: true });
console.log('All passed.');
process.exit(0);
