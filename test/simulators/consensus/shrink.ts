import { type Drawn, type FailedRun, failure } from './scenario.ts';

/** The most runs in a search. A stuck network simulates minutes. */
const MAX_RUNS = 48;
/** The smallest network that tolerates a fault. */
const MIN_NODES = 4;
/** A finer cut does not help. */
const MIN_CUT_MS = 100;

/**
 * Searches for a smaller run that violates the same invariant: fewer kinds of faults, less time, fewer nodes. Each kind
 * has its own random stream, so removing one mostly leaves the others unchanged.
 */
export function shrink(failed: FailedRun): FailedRun {
  let best = failed;
  let runs = 0;
  const attempt = (changes: Partial<Drawn>): boolean => {
    if (runs++ >= MAX_RUNS) return false;
    const found = failure({ ...best.scenario, ...changes });
    if (found?.violation.invariant !== failed.violation.invariant) return false;
    best = found;
    return true;
  };
  for (const fault of failed.scenario.faults) {
    attempt({ faults: best.scenario.faults.filter((one) => one !== fault) });
  }
  let timeMs = Math.min(best.scenario.faultsMs, Math.ceil(best.atMs));
  for (let cutMs = timeMs >> 1; cutMs >= MIN_CUT_MS; cutMs >>= 1) {
    if (attempt({ faultsMs: timeMs - cutMs })) timeMs -= cutMs;
  }
  for (let nodes = MIN_NODES; nodes < failed.scenario.nodes; nodes++) if (attempt({ nodes })) break;
  return best;
}
