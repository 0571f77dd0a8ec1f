/**
 * A process and all its descendants.
 *
 * Nodes and databases leave their process group, clear their environment and outlive their parents, but they all
 * inherit resource limits. Linux does not enforce RLIMIT_LOCKS and shows it in /proc, so a random value of it marks the
 * members of a tree. Other systems have only the process group, and no CPU time.
 */
import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { setPriority } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { attempt } from '#runtime/util/attempt.ts';

const IS_LINUX = process.platform === 'linux';
/** USER_HZ, the unit of the times in /proc. */
const TICKS_PER_SECOND = 100;
/** What a tree uses after its last sample is not counted. */
export const SAMPLE_MS = 1_000;
const POLL_MS = 50;
/** A process that survives SIGKILL for this long is stuck in the kernel. */
const KILL_MS = 5_000;
/** It leaves a tree about a tenth of a core that another one wants. */
const LOW_PRIORITY = 10;

interface Member {
  readonly isZombie: boolean;
  readonly ownTicks: number;
  /** The time of the children that it has waited for. */
  readonly childTicks: number;
}

function readProc(pid: number, file: string): string | null {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'latin1');
  } catch {
    return null;
  }
}

function readMember(pid: number): Member | null {
  const stat = readProc(pid, 'stat');
  if (stat === null) return null;
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const sum = (index: number): number => Number(fields[index]) + Number(fields[index + 1]);
  return { isZombie: fields[0] === 'Z', ownTicks: sum(11), childTicks: sum(13) };
}

function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch {
    // It has ended.
  }
}

export class ProcessTree {
  readonly root: ChildProcess;
  readonly #mark = randomInt(2 ** 30, 2 ** 31);
  readonly #sampler = setInterval(() => this.#sample(), SAMPLE_MS);
  #members = new Map<number, Member>();
  #others = new Set<number>();
  #ticks = 0;

  /** Call `end` when the root has exited. */
  constructor(command: readonly string[], options: SpawnOptions) {
    const script = `ulimit -S -x ${this.#mark}; exec "$@"`;
    const [program, ...args] = IS_LINUX ? ['bash', '-c', script, 'bash', ...command] : command;
    this.root = spawn(program!, args, { ...options, detached: true });
  }

  get cpuSeconds(): number {
    return this.#ticks / TICKS_PER_SECOND;
  }

  /** Call it before the root has started others, which inherit its priority. */
  lowerPriority(): void {
    setPriority(this.root.pid!, LOW_PRIORITY);
    // Linux may first divide the cores among sessions, and the root has begun one.
    attempt(() => writeFileSync(`/proc/${this.root.pid}/autogroup`, String(LOW_PRIORITY)));
  }

  signalGroup(name: NodeJS.Signals): void {
    signal(-this.root.pid!, name);
  }

  /** Sends SIGTERM to the processes that remain, and SIGKILL after the grace period. */
  async end(graceMs: number): Promise<void> {
    clearInterval(this.#sampler);
    if (!IS_LINUX) return this.signalGroup('SIGTERM');
    const killAtMs = performance.now() + graceMs;
    for (const pid of this.#sample()) signal(pid, 'SIGTERM');
    for (let alive = this.#sample(); alive.length > 0; alive = this.#sample()) {
      if (performance.now() > killAtMs + KILL_MS) return;
      if (performance.now() > killAtMs) for (const pid of alive) signal(pid, 'SIGKILL');
      await sleep(POLL_MS);
    }
  }

  /** Adds the CPU time since the last sample, and returns the live members. */
  #sample(): number[] {
    const before = this.#members;
    this.#members = this.#findMembers();
    let reapedTicks = 0;
    for (const [pid, { ownTicks, childTicks }] of this.#members) {
      this.#ticks += ownTicks - (before.get(pid)?.ownTicks ?? 0);
      reapedTicks += childTicks - (before.get(pid)?.childTicks ?? 0);
    }
    // A parent inherits the whole time of a child that has ended. Only the part that no sample has seen is new.
    for (const [pid, { ownTicks, childTicks }] of before) {
      if (!this.#members.has(pid)) reapedTicks -= ownTicks + childTicks;
    }
    this.#ticks += Math.max(0, reapedTicks);
    return [...this.#members].filter(([, { isZombie }]) => !isZombie).map(([pid]) => pid);
  }

  #findMembers(): Map<number, Member> {
    const pids = IS_LINUX ? readdirSync('/proc').map(Number).filter(Number.isInteger) : [];
    const marked = new RegExp(`^Max file locks +${this.#mark} `, 'm');
    const isOther = (pid: number): boolean => this.#others.has(pid) || !marked.test(readProc(pid, 'limits') ?? '');
    const others = new Set<number>();
    const members = new Map<number, Member>();
    for (const pid of pids) {
      const member = isOther(pid) ? null : readMember(pid);
      if (member !== null) members.set(pid, member);
      // The root may not have set its mark yet.
      else if (pid !== this.root.pid) others.add(pid);
    }
    this.#others = others;
    return members;
  }
}
