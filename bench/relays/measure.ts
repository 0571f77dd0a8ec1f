import { percentile } from '#local-network/report.ts';
import { ProcessTable } from '../support/processes.ts';
import type { Deployment } from './deployment.ts';
import { nowUs, type Period } from './profile.ts';
import type { Workload } from './workloads.ts';

export interface Figures {
  readonly name: string;
  /** CPU time per relay, in total and for each process. */
  readonly cpu_us: number;
  readonly cpu_us_by_process: Readonly<Record<string, number>>;
  /** Relays per second and core. */
  readonly per_core: number;
  /** Actual throughput on this machine, which also runs the client and the backend. */
  readonly per_second: number;
  readonly p50_ms: number;
  readonly p99_ms: number;
}

export const round = (value: number, digits: number): number => Number(value.toFixed(digits));

export async function measure(
  deployment: Deployment,
  { name, roles, prepare }: Workload,
  calls: number,
): Promise<{ figures: Figures; period: Period }> {
  const { relays, run } = prepare(deployment, calls);
  const before = new ProcessTable();
  const startUs = nowUs();
  const latenciesMs = (await run()).sort((a, b) => a - b);
  const endUs = nowUs();
  const after = new ProcessTable();
  const cpuUs = roles.map(
    (role) => ((after.cpuOf(deployment[role].pid) - before.cpuOf(deployment[role].pid)) * 1e6) / relays,
  );
  const totalUs = cpuUs.reduce((sum, one) => sum + one);
  const figures = {
    name,
    cpu_us: round(totalUs, 1),
    cpu_us_by_process: Object.fromEntries(roles.map((role, i) => [role, round(cpuUs[i]!, 1)])),
    per_core: Math.round(1e6 / totalUs),
    per_second: Math.round((relays * 1e6) / (endUs - startUs)),
    p50_ms: round(percentile(latenciesMs, 50), 2),
    p99_ms: round(percentile(latenciesMs, 99), 2),
  };
  return { figures, period: { startUs, endUs } };
}

export function pickMedian(runs: readonly Figures[]): Figures {
  return runs.toSorted((a, b) => a.cpu_us - b.cpu_us)[runs.length >> 1]!;
}
