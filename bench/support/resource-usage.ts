import { readdirSync } from 'node:fs';
import { readProc, unlessGone } from './processes.ts';

/** Proportional set size: private memory plus a share of the shared memory. Like all figures here, 0 after the exit. */
export function pssMb(pid: number): number {
  return megabytes(readProc(`${pid}/smaps_rollup`), 'Pss');
}

/**
 * @param field `VmRSS` is the resident memory, and `VmHWM` its peak. `RssAnon` leaves out the pages of files, which the
 * kernel may reclaim and so hide a leak
 */
export function residentMb(pid: number, field: 'VmRSS' | 'VmHWM' | 'RssAnon'): number {
  return megabytes(readProc(`${pid}/status`), field);
}

/** The number of descriptors or of threads. */
export function countOf(pid: number, kind: 'fd' | 'task'): number {
  return unlessGone(() => readdirSync(`/proc/${pid}/${kind}`).length, 0);
}

function megabytes(text: string, field: string): number {
  const kibibytes = Number(new RegExp(`^${field}:\\s+(\\d+) kB`, 'm').exec(text)?.[1] ?? 0);
  return Math.round((kibibytes * 1_024) / 1e5) / 10;
}
