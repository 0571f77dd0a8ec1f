/** `npm run test:e2e -- ibc -- [PART…] [--ibc-go-10] [--released CHECKOUT] [--packets 300] [--seed 1] [--seeds 1]`. See ../README.md. */

import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { chooseParts, runScenario } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { testBacklog } from '../relayer/backlog.ts';
import { testChecks } from '../relayer/checks.ts';
import { testFaults } from '../relayer/faults.ts';
import { prepareRecoveryManual, testRecoveryManual } from '../relayer/recovery-manual.ts';
import type { Leg } from './leg.ts';
import { buildProgram } from './programs.ts';
import { auditWorld } from './scenarios/audit.ts';
import { testFalseCheckpoints } from './scenarios/false-checkpoints.ts';
import { testPage } from './scenarios/page.ts';
import { testGeneratedProofs } from './scenarios/proofs.ts';
import { testRateLimits } from './scenarios/rate-limits.ts';
import { testRecovery } from './scenarios/recovery.ts';
import { testRelayerManual } from './scenarios/relayer-manual.ts';
import { testStates } from './scenarios/states.ts';
import { testThirdChain } from './scenarios/third-chain.ts';
import { testTransfers } from './scenarios/transfers.ts';
import { testUpgrade } from './scenarios/upgrade.ts';
import { testValidatorChange } from './scenarios/validator-change.ts';
import { testWrongPackets } from './scenarios/wrong-packets.ts';
import { startWorld, type World } from './world.ts';

const { positionals, values: flags } = parseArgs({
  allowPositionals: true,
  options: {
    'ibc-go-10': { type: 'boolean', default: false },
    released: { type: 'string' },
    packets: { type: 'string', default: '300' },
    seed: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '1' },
  },
});
assert.match(
  `${flags.seed} ${flags.seeds}`,
  /^\d{1,9} [1-9]\d?$/,
  '--seed must be a whole number, and --seeds 1 to 99',
);
const seeds = Array.from({ length: Number(flags.seeds) }, (_, i) => Number(flags.seed) + i);
const released = flags.released && resolve(process.env.INIT_CWD ?? '.', flags.released, 'bin', 'potoroo');
/** It is opened before the first part, so that its client expires meanwhile. */
let shortLived: Leg;

/** They share one set of chains, and run in this order. The last one leaves the links frozen. */
const PARTS: Record<string, (world: World) => Promise<void>> = {
  transfers: testTransfers,
  states: testStates,
  page: testPage,
  'rate-limits': testRateLimits,
  'wrong-packets': testWrongPackets,
  'third-chain': testThirdChain,
  recovery: testRecovery,
  'relayer-manual': ({ network }) =>
    step('follow docs/ibc/relayer.md', () => testRelayerManual(network, buildProgram('chain11'))),
  checks: testChecks,
  'recovery-manual': (world) => testRecoveryManual(world, shortLived),
  faults: (world) => testFaults(world, seeds),
  backlog: (world) => testBacklog(world, Number(flags.packets)),
  'validator-change': testValidatorChange,
  'false-checkpoints': testFalseCheckpoints,
};
const chosen = chooseParts(['proofs', ...Object.keys(PARTS)], positionals);
/** Validator 1 gets most of the stake and later unstakes. It signs false checkpoints with 2. Validator 3 is honest. */
const validators = chosen.includes('validator-change') || chosen.includes('false-checkpoints') ? 3 : 1;
const hasIbcGo10 = flags['ibc-go-10'] || chosen.includes('third-chain');

const failed: string[] = [];
/** A failure does not stop the other parts. */
async function attempt(name: string, run: () => Promise<void>): Promise<void> {
  await run().catch((error: unknown) => {
    failed.push(name);
    console.error(error);
  });
}

await runScenario('ibc', async (scenario) => {
  const checker = buildProgram('ics23check');
  if (chosen.includes('proofs')) await attempt('proofs', () => testGeneratedProofs(checker));

  const parts = Object.entries(PARTS).filter(([name]) => chosen.includes(name));
  if (parts.length > 0) {
    const world = await startWorld(scenario, validators, hasIbcGo10 ? [11, 10] : [11], released);
    if (released) await testUpgrade(world);
    if (chosen.includes('recovery-manual')) shortLived = await prepareRecoveryManual(world);
    for (const [name, run] of parts) await attempt(name, () => run(world));
    await attempt('audit', () => auditWorld(world, checker));
  }
  if (failed.length > 0) throw new Error(`These parts failed: ${failed.join(', ')}.`);
});
