/** `npm run test:e2e -- ibc -- [PART…]`. See ../README.md. */
import { chooseParts, runScenario } from '../../support/scenario.ts';
import { step } from '../../support/step.ts';
import { buildProgram } from './programs.ts';
import { auditWorld } from './scenarios/audit.ts';
import { testFalseCheckpoints } from './scenarios/false-checkpoints.ts';
import { testGeneratedProofs } from './scenarios/proofs.ts';
import { testRateLimits } from './scenarios/rate-limits.ts';
import { testRecovery } from './scenarios/recovery.ts';
import { testRelayerManual } from './scenarios/relayer-manual.ts';
import { testThirdChain } from './scenarios/third-chain.ts';
import { testTransfers } from './scenarios/transfers.ts';
import { testValidatorChange } from './scenarios/validator-change.ts';
import { testWrongPackets } from './scenarios/wrong-packets.ts';
import { type World, withWorld } from './world.ts';

/** They share one set of chains, and run in this order. The last one leaves the links frozen. */
const SCENARIOS: Record<string, (world: World) => Promise<void>> = {
  transfers: testTransfers,
  'rate-limits': testRateLimits,
  'wrong-packets': testWrongPackets,
  'third-chain': testThirdChain,
  recovery: testRecovery,
  'relayer-manual': ({ network }) =>
    step('follow docs/ibc/relayer.md', () => testRelayerManual(network, buildProgram('chain10'))),
  'validator-change': testValidatorChange,
  'false-checkpoints': testFalseCheckpoints,
};
const chosen = chooseParts(['proofs', ...Object.keys(SCENARIOS)]);

const failed: string[] = [];
/** A failure does not stop the other scenarios. */
async function attempt(name: string, run: () => Promise<void>): Promise<void> {
  await run().catch((error: unknown) => {
    failed.push(name);
    console.error(error);
  });
}

await runScenario('ibc-cosmos', async ({ directory }) => {
  const checker = buildProgram('ics23check');
  if (chosen.includes('proofs')) await attempt('proofs', () => testGeneratedProofs(checker));

  const scenarios = Object.entries(SCENARIOS).filter(([name]) => chosen.includes(name));
  const runAll = async (world: World): Promise<void> => {
    for (const [name, run] of scenarios) await attempt(name, () => run(world));
    await attempt('audit', () => auditWorld(world, checker));
  };
  if (scenarios.length > 0) await step('start, run and stop the chains', () => withWorld(directory, runAll));
  if (failed.length > 0) throw new Error(`These parts failed: ${failed.join(', ')}.`);
});
