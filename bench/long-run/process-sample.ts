import { join } from 'node:path';
import type { NodeStatus } from '#local-network/files.ts';
import { findDataDirectory } from '#runtime/io/postgres/embedded/location.ts';
import type { ProcessTable } from '../support/processes.ts';
import { type Listeners, type ResourceUsage, readResourceUsage, sumUsage } from '../support/resource-usage.ts';

/** A sample of one process. A database server includes all its backends. */
export interface ProcessSample extends ResourceUsage {
  /** `driver` is the command that runs the load generator. */
  readonly name: string;
  readonly pid: number;
  /** Since the process was started. */
  readonly age_s: number;
  readonly processes: number;
}

/** Backends share most of a database's memory, so each counts only its proportional share. */
export function memoryOf({ name, rss_mb, pss_mb }: ProcessSample): number {
  return name.startsWith('database') ? pss_mb : rss_mb;
}

/** Empty if the processes have exited. */
export function processSample(
  name: string,
  pids: readonly number[],
  table: ProcessTable,
  listening: Listeners,
): ProcessSample[] {
  const held = pids.flatMap((pid) => readResourceUsage(pid, listening) ?? []);
  const [first] = pids;
  const ageSeconds = first === undefined ? undefined : table.ageOf(first);
  if (first === undefined || ageSeconds === undefined || held.length === 0) return [];
  return [{ name, pid: first, age_s: Math.round(ageSeconds), processes: held.length, ...sumUsage(held) }];
}

/** The newest server of a node first, then its backends. */
export function serverOf(node: NodeStatus, table: ProcessTable): number[] {
  const pids = table.workingIn(dataOf(node));
  const age = (pid: number): number => table.ageOf(pid) ?? Number.POSITIVE_INFINITY;
  const server = rootsOf(pids, table).sort((a, b) => age(a) - age(b))[0];
  return server === undefined ? [] : [server, ...pids.filter((pid) => pid !== server)];
}

/** The processes whose parent is not in the list. */
export function rootsOf(pids: readonly number[], table: ProcessTable): number[] {
  return pids.filter((pid) => !pids.includes(table.parentOf(pid) ?? 0));
}

export function dataOf({ home }: NodeStatus): string {
  return findDataDirectory(home) ?? join(home, 'database');
}
