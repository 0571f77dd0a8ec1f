import { readdirSync, readlinkSync } from 'node:fs';
import { readProc, unlessGone } from './processes.ts';

/** The system resources used by a process or a group of processes. */
export interface ResourceUsage {
  /** Proportional set size: private memory plus a share of the shared memory. */
  readonly pss_mb: number;
  /** Resident set size, which includes all shared memory. */
  readonly rss_mb: number;
  readonly threads: number;
  readonly sockets: number;
  readonly files: number;
  readonly pipes: number;
  /** Event loops, timers and the like. */
  readonly others: number;
  /** TCP ports that it listens on. */
  readonly ports: readonly number[];
}

export const ZERO_USAGE: ResourceUsage = {
  pss_mb: 0,
  rss_mb: 0,
  threads: 0,
  sockets: 0,
  files: 0,
  pipes: 0,
  others: 0,
  ports: [],
};

/** Port by inode of every listening TCP socket. */
export type Listeners = ReadonlyMap<string, number>;

export function listeners(): Listeners {
  const found = new Map<string, number>();
  for (const table of ['net/tcp', 'net/tcp6']) {
    for (const line of readProc(table).split('\n').slice(1)) {
      // Number, local address:port, remote, state, …; inode as the 10th. State 0A listens.
      const fields = line.trim().split(/\s+/);
      if (fields[3] === '0A') found.set(fields[9]!, Number.parseInt(fields[1]!.split(':')[1]!, 16));
    }
  }
  return found;
}

/** The usage of one process, or undefined if it has exited. */
export function readResourceUsage(pid: number, listening: Listeners): ResourceUsage | undefined {
  const status = readProc(`${pid}/status`);
  // A zombie process has no memory.
  if (!status.includes('VmRSS')) return undefined;
  const targets = descriptorsOf(pid);
  const inodes = targets.flatMap((target) => /^socket:\[(\d+)\]$/.exec(target)?.[1] ?? []);
  const count = (kind: RegExp): number => targets.filter((target) => kind.test(target)).length;
  return {
    pss_mb: pssMb(pid),
    rss_mb: kilobytes(status, 'VmRSS'),
    threads: Number(/^Threads:\s+(\d+)/m.exec(status)?.[1] ?? 0),
    sockets: inodes.length,
    files: count(/^\//),
    pipes: count(/^pipe:/),
    others: count(/^anon_inode:/),
    ports: inodes.flatMap((inode) => listening.get(inode) ?? []).sort((a, b) => a - b),
  };
}

/** The `pss_mb` of a process, or 0 if it has exited. */
export function pssMb(pid: number): number {
  return kilobytes(readProc(`${pid}/smaps_rollup`), 'Pss');
}

/** Resident memory without the pages of files, which the kernel may reclaim and so hide a leak. */
export function anonymousMb(pid: number): number {
  return kilobytes(readProc(`${pid}/status`), 'RssAnon');
}

export function sumUsage(all: readonly ResourceUsage[]): ResourceUsage {
  return all.reduce(
    (a, b) => ({
      pss_mb: tenths(a.pss_mb + b.pss_mb),
      rss_mb: tenths(a.rss_mb + b.rss_mb),
      threads: a.threads + b.threads,
      sockets: a.sockets + b.sockets,
      files: a.files + b.files,
      pipes: a.pipes + b.pipes,
      others: a.others + b.others,
      ports: [...a.ports, ...b.ports],
    }),
    ZERO_USAGE,
  );
}

function kilobytes(text: string, key: string): number {
  const value = Number(new RegExp(`^${key}:\\s+(\\d+) kB`, 'm').exec(text)?.[1] ?? 0);
  return tenths((value * 1.024) / 1_000);
}

function tenths(value: number): number {
  return Math.round(value * 10) / 10;
}

function descriptorsOf(pid: number): string[] {
  const directory = `/proc/${pid}/fd`;
  const names = unlessGone(() => readdirSync(directory), []);
  return names.map((name) => unlessGone(() => readlinkSync(`${directory}/${name}`), ''));
}
