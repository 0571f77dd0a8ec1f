/**
 * `npm run test:e2e -- manual -- [PART ...]`
 *
 * Pastes the commands of the README and the manual into a shell, as printed. Beside it runs `potoroo localnet`: the
 * built product with its default nodes, configuration and block rate.
 */

import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { LocalNetwork } from '../support/networks/local-network.ts';
import { ROOT } from '../support/pages.ts';
import { chooseParts, runScenario } from '../support/scenario.ts';
import { step } from '../support/step.ts';
import { halveNetwork } from './halve-network.ts';
import { delegate, govern, holdReferendum, sendBatches } from './holders.ts';
import { addValidator, useLocalnet } from './operators.ts';
import { hideValidator, joinBehindSentry } from './sentries.ts';

/** The recipes wait for the end of an epoch, of unbonding and of a vote. */
const SHORT_WAITS = {
  validator_epoch_blocks: '4',
  validator_unstaking_blocks: '8',
  referendum_blocks: '28',
  referendum_delay_blocks: '1',
};

const PARTS = {
  delegate,
  referenda: holdReferendum,
  batches: sendBatches,
  governance: govern,
  validator: addValidator,
  localnet: useLocalnet,
  'sentries-join': joinBehindSentry,
  'sentries-hide': hideValidator,
};
const chosen = chooseParts(Object.keys(PARTS));

await runScenario('manual', async ({ directory, defer }) => {
  symlinkSync(join(ROOT, 'bin'), join(directory, 'bin'));
  const network = LocalNetwork.withGenesis(join(directory, 'localnet'), { params: SHORT_WAITS });
  defer(() => network.end());
  await step('start the network', () => network.allRunning());
  const run = (name: keyof typeof PARTS) => chosen.includes(name) && step(name, () => PARTS[name](network));

  await run('validator');
  await step('pause two validators', () => halveNetwork(network));
  await Promise.all([run('delegate'), run('referenda'), run('batches'), run('governance')]);
  await run('sentries-join');
  await run('localnet');
  await run('sentries-hide');
});
