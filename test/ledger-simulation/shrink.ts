import type { Scenario } from './scenario.ts';
import { type FailedRun, simulate } from './simulate.ts';

/** Searches for a smaller run that fails the same check: without the upgrade, with fewer tactics and fewer blocks. */
export function shrink(failed: FailedRun): FailedRun {
  let best = failed;
  const attempt = (changes: Partial<Scenario>): void => {
    const found = simulate({ ...best.scenario, ...changes });
    if (found?.violation.check === failed.violation.check) best = found;
  };
  if (failed.scenario.upgrades) attempt({ upgrades: false });
  for (const tactic of failed.scenario.tactics)
    attempt({ tactics: best.scenario.tactics.filter((one) => one !== tactic) });
  return { ...best, scenario: { ...best.scenario, blocks: best.height } };
}
