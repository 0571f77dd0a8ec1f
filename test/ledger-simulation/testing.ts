import assert from 'node:assert/strict';
import { formatFailure } from './report.ts';
import { simulate } from './simulate.ts';

/** Runs a scenario, and fails with its history and its command if the oracle objects. */
export function assertSafe(...[scenario, watch]: Parameters<typeof simulate>): void {
  const failed = simulate(scenario, watch);
  if (failed !== null) assert.fail(formatFailure(failed));
}
