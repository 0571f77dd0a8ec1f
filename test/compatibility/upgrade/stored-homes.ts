/** Continues the homes that each of several releases has written. See README.md. */
import assert from 'node:assert/strict';
import { join, resolve } from 'node:path';
import { runScenario } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { syncFromGenesis } from './halts.ts';
import { writeReleasedChain } from './released-chain.ts';
import { awaitProposal } from './released-validator.ts';

const checkouts = process.argv.slice(2);
assert.ok(checkouts.length > 0, 'usage: npm run test:e2e -- upgrade-homes -- CHECKOUT…');

await runScenario('upgrade-homes', async (context) => {
  for (const checkout of checkouts) {
    await step(`the chain of ${checkout} goes on, and a new node executes it again`, async () => {
      const bin = join(resolve(process.env.INIT_CWD ?? '.', checkout), 'bin', 'potoroo');
      const network = await writeReleasedChain(context, bin, 'shared');
      context.defer(() => network.stop());
      await network.control('start', ...network.numbers);
      for (const number of network.numbers) await awaitProposal(network, number);
      await syncFromGenesis(network);
      await network.stop();
    });
  }
});
