/** `npm run test:e2e -- ibc-transfers -- [PART…] [--transfers 1000] [--seed S] [--split]`. See README.md. */

import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { chooseParts, runScenario } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { activateAsDocumented } from './activation.ts';
import { testCheckpoints } from './checkpoints.ts';
import { keepBooks } from './exchange.ts';
import { testLocalnet } from './localnet.ts';
import { type Pair, startPair } from './pair.ts';
import { planRun } from './plan.ts';
import { testRecovery } from './recovery.ts';
import { startRelayers } from './relayers.ts';
import { interruptAndResume } from './resume.ts';
import { grantVouchers, testTransfers } from './transfers.ts';
import { Users } from './users.ts';

/** Keeps seeds short enough to retype. */
const SEEDS = 1_000_000;

const { positionals, values: flags } = parseArgs({
  allowPositionals: true,
  options: {
    transfers: { type: 'string', default: '1000' },
    seed: { type: 'string', default: String(randomInt(SEEDS)) },
    split: { type: 'boolean', default: false },
  },
});
const [count, seed] = [Number(flags.transfers), Number(flags.seed)];
assert.ok(Number.isSafeInteger(count) && count >= 50, '--transfers must be a whole number of at least 50');
assert.ok(Number.isSafeInteger(seed), '--seed must be a whole number');
const chosen = chooseParts(['localnet', 'checkpoints', 'transfers', 'exchange', 'recovery'], positionals);
const plan = planRun(count, seed);

async function runWithRelayers(pair: Pair): Promise<void> {
  const users = { a: new Users(pair.a), b: new Users(pair.b) };
  const crashes: string[] = [];
  const [relayers] = await step('link the networks, and start two relayers', () =>
    Promise.all([startRelayers(pair, (text) => crashes.push(text)), users.a.fund(), users.b.fund()]),
  );
  if (chosen.includes('transfers')) await testTransfers(pair, users, relayers, plan);
  else await step('give every user vouchers', () => grantVouchers(users));
  if (chosen.includes('exchange')) {
    await step("an exchange's books stay exact while its first node is pruned and killed", () =>
      keepBooks(join(pair.directory, 'exchange'), users),
    );
  }
  await Promise.all([...relayers.map((relayer) => relayer.stop()), users.a.close(), users.b.close()]);
  assert.deepEqual(crashes, []);
}

console.log(`To repeat this run, use the same arguments with --seed ${seed}.`);
await runScenario('ibc-transfers', async (scenario) => {
  if (chosen.includes('localnet')) {
    await testLocalnet(scenario);
    if (plan.isThorough) {
      await step('interrupt and resume localnet --ibc', () => interruptAndResume(join(scenario.directory, 'resume')));
    }
    if (chosen.length === 1) return;
  }
  const options = { validatorsOfB: plan.isThorough ? 4 : 1, victims: plan.kills.flatMap(({ targets }) => targets) };
  const pair = await step('start two networks', () => startPair(scenario, options));
  const first = await step('turn IBC on in a running network: checkpoints and their actor begin at its height', () =>
    activateAsDocumented(pair.a),
  );
  if (chosen.includes('checkpoints')) await testCheckpoints(pair, first);
  if (chosen.includes('transfers') || chosen.includes('exchange')) await runWithRelayers(pair);
  if (chosen.includes('recovery')) await testRecovery(pair, flags.split);
});
