/**
 * `npm run test:e2e -- manual -- [PART ...]`
 *
 * Pastes the commands of the README and the manual into a shell, as printed. Beside it runs `potoroo localnet`: the
 * built product with its default nodes, configuration and block rate.
 */

import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { LocalNetwork } from '#test/support/networks/local-network.ts';
import { ROOT } from '#test/support/pages.ts';
import { chooseParts, runScenario } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { loadRunning, Payer } from '../bench/running-network.ts';
import { lookInside } from './debug.ts';
import { followReadme, followStart } from './first-steps.ts';
import { halveNetwork } from './halve-network.ts';
import { delegate, govern, holdReferendum, pay } from './holders.ts';
import { recoverKey, signOffline } from './keys.ts';
import { hideValidator, joinBehindSentry } from './sentries.ts';
import { addValidator } from './validator.ts';

/** The recipes wait for the end of an epoch, of unbonding and of a vote. */
const SHORT_WAITS = {
  validator_epoch_blocks: '4',
  validator_unstaking_blocks: '8',
  referendum_blocks: '36',
  referendum_delay_blocks: '1',
};

const PARTS = {
  readme: followReadme,
  bench: async (network: LocalNetwork) => loadRunning(await Payer.of(network)),
  debug: lookInside,
  keys: recoverKey,
  offline: signOffline,
  delegate,
  referenda: holdReferendum,
  pay,
  governance: govern,
  validator: addValidator,
  start: followStart,
  'sentries-join': joinBehindSentry,
  'sentries-hide': hideValidator,
};
const chosen = chooseParts(Object.keys(PARTS));

await runScenario('manual', async ({ directory, defer }) => {
  symlinkSync(join(ROOT, 'bin'), join(directory, 'bin'));
  const network = LocalNetwork.withGenesis(join(directory, 'localnet'), { params: SHORT_WAITS });
  defer(() => network.end());
  await step('start the network', () => network.allRunning());
  const run = async (name: keyof typeof PARTS) => chosen.includes(name) && step(name, () => PARTS[name](network));

  await run('readme');
  await run('bench');
  await run('debug');
  await Promise.all([run('validator'), run('keys'), run('offline')]);
  await step('pause two validators', () => halveNetwork(network));
  // Governance raises the fee of a transfer, which would stop a list of payments.
  await Promise.all([run('delegate'), run('referenda'), run('pay').then(() => run('governance'))]);
  await run('sentries-join');
  await run('start');
  await run('sentries-hide');
});
