import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

/** Linux counts CPU time in ticks of a hundredth of a second. */
const TICKS_PER_SECOND = 100;

/** CPU time of this process so far, which excludes other load on the machine. */
export function ownCpuUs(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}

interface ProcessStat {
  readonly parent: number;
  readonly cpuSeconds: number;
}

/** A snapshot of all processes. CPU times include exited children. Linux only. */
export class ProcessTable {
  readonly #stats = new Map<number, ProcessStat>();

  constructor() {
    for (const name of readdirSync('/proc')) {
      if (!/^\d+$/.test(name)) continue;
      const stat = unlessGone(() => statOf(name), null);
      if (stat !== null) this.#stats.set(Number(name), stat);
    }
  }

  /** CPU time of the process alone. */
  cpuOf(pid: number): number {
    return this.#stats.get(pid)?.cpuSeconds ?? 0;
  }

  /** CPU time of the process's descendants. For a node, that is its database. */
  cpuOfDescendants(pid: number): number {
    let sum = 0;
    for (const [child, { parent, cpuSeconds }] of this.#stats) {
      if (parent === pid) sum += cpuSeconds + this.cpuOfDescendants(child);
    }
    return sum;
  }

  /** CPU time of the process and its descendants. */
  cpuOfTree(pid: number): number {
    return this.cpuOf(pid) + this.cpuOfDescendants(pid);
  }

  /** The process's children, recursively. */
  descendants(pid: number): number[] {
    const children = [...this.#stats].filter(([, { parent }]) => parent === pid).map(([child]) => child);
    return children.flatMap((child) => [child, ...this.descendants(child)]);
  }

  /** The processes with this working directory: a database server and its backends. */
  workingIn(directory: string): number[] {
    return [...this.#stats.keys()].filter(
      (pid) => unlessGone(() => readlinkSync(`/proc/${pid}/cwd`), '') === directory,
    );
  }
}

/** Reads something that may disappear meanwhile, such as a process or its descriptor. */
export function unlessGone<T>(read: () => T, otherwise: T): T {
  try {
    return read();
  } catch {
    return otherwise;
  }
}

/** A file of /proc; empty if its process has exited. */
export function readProc(path: string): string {
  return unlessGone(() => readFileSync(`/proc/${path}`, 'utf8'), '');
}

function statOf(pid: string): ProcessStat {
  const text = readFileSync(`/proc/${pid}/stat`, 'utf8');
  // The fields after the parenthesized name are state, parent and so on. From the 12th: user time, system time, and
  // the same for children.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  const ticks = fields.slice(11, 15).reduce((sum, field) => sum + Number(field), 0);
  return { parent: Number(fields[1]), cpuSeconds: ticks / TICKS_PER_SECOND };
}
