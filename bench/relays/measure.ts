import { percentile } from '#local-network/report.ts';
import { ProcessTable } from '../support/processes.ts';
import type { Deployment } from './deployment.ts';
import { nowUs, type Period } from './profile.ts';
import type { Load, Workload } from './workloads.ts';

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

interface Measured {
  readonly figures: Figures;
  readonly period: Period;
}

export function measure(deployment: Deployment, { name, roles, prepare }: Workload, calls: number): Promise<Measured> {
  const pids = Object.fromEntries(roles.map((role) => [role, deployment[role].pid]));
  return measureLoad(name, prepare(deployment, calls), pids);
}

/** @param pids the processes whose CPU time counts, with that of their descendants */
export async function measureLoad(
  name: string,
  { relays, run }: Load,
  pids: Record<string, number>,
): Promise<Measured> {
  const roles = Object.keys(pids);
  const before = new ProcessTable();
  const startUs = nowUs();
  const latenciesMs = (await run()).sort((a, b) => a - b);
  const endUs = nowUs();
  const after = new ProcessTable();
  const cpuUs = roles.map((role) => ((after.cpuOfTree(pids[role]!) - before.cpuOfTree(pids[role]!)) * 1e6) / relays);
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
