import { readdirSync, readFileSync } from 'node:fs';
import { ProcessTable, TICKS_PER_SECOND } from '../processes.ts';

/** CPU time of the threads of some nodes and of the processes of their databases. */
export type ThreadTimes = ReadonlyMap<string, { readonly name: string; readonly cpuSeconds: number }>;

export function threadTimes(nodes: readonly number[]): ThreadTimes {
  const table = new ProcessTable();
  const times = new Map<string, { name: string; cpuSeconds: number }>();
  for (const node of nodes) {
    for (const thread of threadsOf(node)) times.set(`${node} ${thread.id}`, thread);
    for (const pid of table.descendants(node))
      times.set(`${pid}`, { name: titleOf(pid), cpuSeconds: table.cpuOf(pid) });
  }
  return times;
}

/** Cores by thread name, summed over all nodes, busiest first. */
export function coresBetween(before: ThreadTimes, after: ThreadTimes, seconds: number): Record<string, number> {
  const cores = new Map<string, number>();
  for (const [id, { name, cpuSeconds }] of after) {
    const used = (cpuSeconds - (before.get(id)?.cpuSeconds ?? 0)) / seconds;
    cores.set(name, (cores.get(name) ?? 0) + used);
  }
  return Object.fromEntries([...cores].filter(([, used]) => used > 0).sort(([, a], [, b]) => b - a));
}

/** Actors name their threads. V8 and libuv helpers all have the process name, so they are numbered by age. */
function threadsOf(pid: number): { id: number; name: string; cpuSeconds: number }[] {
  const ids = readdirSync(`/proc/${pid}/task`).map(Number);
  let helpers = 0;
  let main = '';
  return ids
    .sort((a, b) => a - b)
    .map((id) => {
      const stat = readFileSync(`/proc/${pid}/task/${id}/stat`, 'utf8');
      const end = stat.lastIndexOf(')');
      const fields = stat.slice(end + 2).split(' ');
      const comm = stat.slice(stat.indexOf('(') + 1, end);
      if (id === pid) main = comm;
      const name = id === pid ? 'main' : comm === main ? `helper ${++helpers}` : comm;
      return { id, name, cpuSeconds: (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND };
    });
}

/**
 * A PostgreSQL process shows its role in its command line: `postgres: walwriter`, `postgres: user database [local]
 * idle`.
 */
function titleOf(pid: number): string {
  try {
    const [, title = 'server'] = /^postgres: (.*?)[\s\0]*$/.exec(readFileSync(`/proc/${pid}/cmdline`, 'utf8')) ?? [];
    return `postgres ${title.includes('[local]') ? 'backend' : title}`;
  } catch {
    return 'postgres ended';
  }
}
