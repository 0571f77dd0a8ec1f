import type { Scenario } from './scenario.ts';
import { type FailedRun, simulate } from './simulate.ts';

/** Searches for a smaller run that fails the same check: without the upgrade, with fewer tactics and fewer blocks. */
export async function shrink(failed: FailedRun): Promise<FailedRun> {
  let best = failed;
  const attempt = async (changes: Partial<Scenario>): Promise<void> => {
    const found = await simulate({ ...best.scenario, ...changes });
    if (found?.violation.check === failed.violation.check) best = found;
  };
  if (failed.scenario.upgrades) await attempt({ upgrades: false });
  for (const tactic of failed.scenario.tactics)
    await attempt({ tactics: best.scenario.tactics.filter((one) => one !== tactic) });
  return { ...best, scenario: { ...best.scenario, blocks: best.height } };
}
