import assert from 'node:assert/strict';
import { formatFailure } from './report.ts';
import { scenarioOf } from './scenario.ts';
import { simulate } from './simulate.ts';

/** Runs a scenario, and fails with its history and its command if the oracle objects. */
export async function assertSafe(...[scenario, watch]: Parameters<typeof simulate>): Promise<void> {
  const failed = await simulate(scenario, watch);
  if (failed !== null) assert.fail(await formatFailure(failed));
}

/** The first has IBC, and the second delegators and referenda. Run later ones only while a type has not succeeded. */
export const EVERY_MESSAGE_RUNS = Array.from({ length: 20 }, (_, n) => [
  scenarioOf(14 + n, { strategy: 'messages', tactics: ['spray'], blocks: 130 }),
  scenarioOf(7 + n, { strategy: 'rounding', tactics: ['delegate', 'referenda', 'spray'], blocks: 200 }),
]).flat();
