import { spawnSync } from 'node:child_process';
import { readFileSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { hasCode } from '../../errors.ts';
import { attempt } from '../../util/attempt.ts';

const PS_TIMEOUT_MS = 2_000;

/** Identifies a process uniquely. A process id alone is reused after a reboot and in every container. */
export interface ProcessIdentity {
  readonly pid: number;
  /** The start time in clock ticks since boot, or empty if the system does not report it. */
  readonly started: string;
  /** On macOS, which has no /proc: the start date from `ps`. Version 0.1.0 expects `started` to be empty there. */
  readonly startDate?: string;
  /** Identity of the boot, or empty. */
  readonly boot: string;
  /** The PID namespace. Each container has its own process ids. */
  readonly space: string;
  /** The name of the machine or container, for messages. */
  readonly host: string;
}

/** Identity of a process of this boot. */
export function identityOf(pid: number): ProcessIdentity {
  const identity = { pid, started: statOf(pid)?.started ?? '', boot: bootId(), space: ownSpace(), host: hostname() };
  const startDate = process.platform === 'darwin' ? readPsStatus(pid)?.startDate : undefined;
  return startDate === undefined ? identity : { ...identity, startDate };
}

/** True if a process with this id runs. A zombie (killed, not yet reaped by its parent) does not. */
export function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
  } catch (error) {
    // EPERM means that the process exists and belongs to another user.
    if (!hasCode(error, 'EPERM')) return false;
  }
  return statOf(pid)?.state !== 'Z';
}

/**
 * True if this process can check whether the given one is running. It cannot for another container, machine or boot.
 */
export function isInSight({ boot, space }: ProcessIdentity): boolean {
  return boot === bootId() && space === ownSpace();
}

/** True if this exact process is still running, and not just one with the same id. False if it is not visible. */
export function isAlive(process: ProcessIdentity): boolean {
  const { pid, started, startDate } = process;
  if (!isInSight(process) || started !== (statOf(pid)?.started ?? '') || !isRunning(pid)) return false;
  // If ps fails, the process counts as alive: a lock must not be taken from a holder that may be running.
  const status = startDate === undefined ? undefined : readPsStatus(pid);
  return status === undefined || (status.startDate === startDate && !status.isZombie);
}

/** What `ps` reports about a process; undefined if it does not exist or `ps` fails. */
export function readPsStatus(pid: number): { isZombie: boolean; startDate: string } | undefined {
  const { stdout } = spawnSync('/bin/ps', ['-p', String(pid), '-o', 'state=', '-o', 'lstart='], {
    encoding: 'utf8',
    // The date must not depend on the locale or time zone of the caller.
    env: { LC_ALL: 'C', TZ: 'UTC' },
    timeout: PS_TIMEOUT_MS,
  });
  const [state = '', ...date] = (stdout ?? '').trim().split(/\s+/);
  return date.length === 0 ? undefined : { isZombie: state.startsWith('Z'), startDate: date.join(' ') };
}

/** Parses an identity from JSON. Returns undefined if the text is not an identity. */
export function parseIdentity(text: string): ProcessIdentity | undefined {
  try {
    const value = JSON.parse(text) as Partial<Record<keyof ProcessIdentity, unknown>> | null;
    // Earlier versions wrote neither `space` nor `host`, and assumed that every process was in their own namespace.
    const { pid, started, startDate, boot, space = ownSpace(), host = '' } = value ?? {};
    if (typeof pid !== 'number' || !Number.isInteger(pid) || pid < 1) return undefined;
    if (typeof started !== 'string' || typeof boot !== 'string') return undefined;
    if (typeof space !== 'string' || typeof host !== 'string') return undefined;
    return { pid, started, boot, space, host, ...(typeof startDate === 'string' && { startDate }) };
  } catch {
    return undefined;
  }
}

function statOf(pid: number): { state: string; started: string } | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // Field 2 is the name in parentheses and may contain anything. The state is field 3 and the start time is field 22.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return { state: fields[0] ?? '', started: fields[19] ?? '' };
  } catch {
    return undefined;
  }
}

function bootId(): string {
  return attempt(() => readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()) ?? '';
}

function ownSpace(): string {
  return attempt(() => readlinkSync('/proc/self/ns/pid')) ?? hostname();
}
