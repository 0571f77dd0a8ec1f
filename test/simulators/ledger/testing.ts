import assert from 'node:assert/strict';
import { formatFailure } from './report.ts';
import { simulate } from './simulate.ts';

/** Runs a scenario, and fails with its history and its command if the oracle objects. */
export async function assertSafe(...[scenario, watch]: Parameters<typeof simulate>): Promise<void> {
  const failed = await simulate(scenario, watch);
  if (failed !== null) assert.fail(await formatFailure(failed));
}
