/**
 * `npm run test:e2e -- bench -- [PART ...]`
 *
 * Follows the guide of `potoroo bench` with shorter runs, first on networks that the command starts, and then on a
 * running one, whose SQL is the oracle for every count. The scenarios `manual` and `release` run the main parts on every commit.
 */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { LocalNetwork } from '#test/support/networks/local-network.ts';
import { ROOT } from '#test/support/pages.ts';
import { chooseParts, runScenario } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { compareWithCrashes, searchWithMix } from './own-network.ts';
import {
  freeze,
  interrupt,
  loadRunning,
  mergeTwoShards,
  Payer,
  refundAfterKill,
  refuseMistakes,
} from './running-network.ts';

const OWN = { crashes: compareWithCrashes, search: searchWithMix };
const RUNNING = {
  mistakes: refuseMistakes,
  running: loadRunning,
  freeze,
  shards: mergeTwoShards,
  interrupt,
  kill: refundAfterKill,
};
const chosen = chooseParts(Object.keys({ ...OWN, ...RUNNING }));

await runScenario('bench', async ({ directory, defer }) => {
  symlinkSync(join(ROOT, 'bin'), join(directory, 'bin'));
  for (const [name, part] of Object.entries(OWN)) if (chosen.includes(name)) await step(name, () => part(directory));
  if (!chosen.some((name) => name in RUNNING)) return;
  // Another name than `localnet`, so that the command knows nothing of the network but its URLs.
  const network = new LocalNetwork(join(directory, 'network'), '--validators', '2', '--no-relays');
  defer(() => network.end());
  await step('start a network', () => network.allRunning());
  const payer = await Payer.of(network);
  for (const [name, part] of Object.entries(RUNNING)) if (chosen.includes(name)) await step(name, () => part(payer));
});
