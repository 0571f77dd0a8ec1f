import type { Check } from './oracle/history.ts';
import { type Choices, type Scenario, scenarioOf } from './scenario.ts';
import { simulate } from './simulate.ts';

const SMALL_SESSIONS = [1, 2, 3, 4, 6];

/** Searches for a smaller run that fails the same check first: with fewer faults, clients, gateways and backends. */
export async function shrink(failed: Scenario, check: Check): Promise<Scenario> {
  let best = failed;
  const attempt = async (changes: Choices): Promise<void> => {
    const scenario = scenarioOf(best.seed, { ...best, ...changes });
    if ((await simulate(scenario)).violations[0]?.check === check) best = scenario;
  };
  for (const fault of failed.faults) await attempt({ faults: best.faults.filter((one) => one !== fault) });
  for (const client of failed.clients) await attempt({ clients: best.clients.filter((one) => one !== client) });
  if (best.gateways > 1) await attempt({ gateways: 1 });
  for (const backends of SMALL_SESSIONS) if (backends < best.backends) await attempt({ backends });
  return best;
}
