import { readdirSync } from 'node:fs';
import { ProcessTable, readProc, unlessGone } from '../support/processes.ts';
import { sum } from '../support/sums.ts';

interface Thread {
  readonly id: number;
  readonly name: string;
  readonly cpuSeconds: number;
}

/** CPU time of a node and its child processes. */
export interface CpuTimes {
  /** Includes threads and processes that have exited. */
  readonly totalSeconds: number;
  readonly threads: readonly Thread[];
}

export function readCpuTimes(nodes: readonly number[]): CpuTimes[] {
  const table = new ProcessTable();
  return nodes.map((node) => ({
    totalSeconds: table.cpuOfTree(node),
    threads: [node, ...table.descendants(node)].flatMap(threadsOf),
  }));
}

/** The CPU time of all cores of the machine so far, in ticks. Waiting for the disk is idle time. */
export function readMachineTicks(): { idle: number; total: number } {
  // The line has user, nice, system, idle, iowait, irq, softirq and steal time. Further fields repeat parts of these.
  const ticks = readProc('stat').split(/\s+/, 9).slice(1).map(Number);
  return { idle: ticks[3]! + ticks[4]!, total: sum(ticks) };
}

/** Cores by thread name. */
export function coresBetween(before: CpuTimes, after: CpuTimes, seconds: number): Record<string, number> {
  const earlier = new Map(before.threads.map(({ id, cpuSeconds }) => [id, cpuSeconds]));
  return sumByName(
    after.threads.map(({ id, name, cpuSeconds }) => [name, (cpuSeconds - (earlier.get(id) ?? 0)) / seconds]),
  );
}

/** The sums that are above 0, largest first. */
export function sumByName(entries: readonly (readonly [string, number])[]): Record<string, number> {
  const sums = new Map<string, number>();
  for (const [name, value] of entries) sums.set(name, (sums.get(name) ?? 0) + value);
  return Object.fromEntries([...sums].filter(([, total]) => total > 0).sort(([, a], [, b]) => b - a));
}

/** Node.js and the actors name their threads. Those of a Go program have the name of the process, so are numbered by age. */
function threadsOf(pid: number): Thread[] {
  const ids = unlessGone(() => readdirSync(`/proc/${pid}/task`).map(Number), []).sort((a, b) => a - b);
  const read = (id: number, file: string): string => readProc(`${pid}/task/${id}/${file}`).trim();
  const main = read(pid, 'comm');
  let helpers = 0;
  const nameOf = (id: number): string => {
    if (main === 'postgres') return titleOf(read(id, 'cmdline'));
    if (id === pid) return 'main';
    const name = read(id, 'comm');
    return name === main ? `helper ${++helpers}` : name;
  };
  // The first field of schedstat is the time on a CPU, in nanoseconds.
  return ids.map((id) => ({ id, name: nameOf(id), cpuSeconds: Number(read(id, 'schedstat').split(' ')[0]) / 1e9 }));
}

/**
 * A PostgreSQL process shows its role in its command line: `postgres: walwriter`, `postgres: user database [local]
 * idle`.
 */
function titleOf(commandLine: string): string {
  const [, title = 'server'] = /^postgres: (.*?)[\s\0]*$/.exec(commandLine) ?? [];
  return `postgres ${title.includes('[local]') ? 'backend' : title}`;
}
