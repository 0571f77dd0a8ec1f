/** Tells a thread that a debugger has paused from one that is blocked. */
import type { Worker } from 'node:worker_threads';
import { recordPause } from '../../actor/vitals/flight-recorder.ts';
import type { Clock } from '../../clock.ts';
import { attempt } from '../../util/attempt.ts';
import { isNodeProcess } from '../../v8-flags.ts';
import { type ThreadUsage, UNKNOWN_USAGE } from '../limits/own-time.ts';
import { inspectThread } from './inspector.ts';
import { readUsage } from './thread-usage.ts';

/** A thread that has not answered within this time is in a system call. */
const ANSWER_MS = 2_000;

const PAUSED: ThreadUsage = { state: 'paused' };
const UNCOUNTED: ThreadUsage = { state: 'unknown', coreShare: 0 };

/** A node's limits hold under a debugger too. The inspector is loaded only here, because that is slow. */
function mayBeDebugged(): boolean {
  return !isNodeProcess() && attempt(() => process.getBuiltinModule('node:inspector').url()) !== undefined;
}

/**
 * Asks a thread whether it is paused, each time that its usage is read. The answer comes later, and serves the next
 * reading.
 */
export class Breakpoints {
  readonly #worker: Worker;
  readonly #box: SharedArrayBuffer;
  readonly #clock: Clock;
  #isPaused = false;
  /** When the pending question was asked. */
  #askedMs: number | undefined;

  /** @param box the thread's flight recorder */
  constructor(worker: Worker, box: SharedArrayBuffer, clock: Clock) {
    this.#worker = worker;
    this.#box = box;
    this.#clock = clock;
  }

  /** Returns the usage, with the state `paused` if the thread is. */
  mark(usage: ThreadUsage): ThreadUsage {
    if (usage.state === 'disk' || !mayBeDebugged()) return usage;
    // A paused thread sleeps, except while it answers a debugger.
    if (usage.state === 'runnable' && !this.#isPaused) return usage;
    const nowMs = this.#clock.monotonicMs();
    const askedMs = this.#askedMs;
    if (askedMs === undefined) void this.#ask(nowMs);
    if (this.#isPaused) return PAUSED;
    return askedMs !== undefined && nowMs - askedMs < ANSWER_MS ? UNCOUNTED : usage;
  }

  /** For a limit on elapsed time: a usage that leaves out only pauses. Undefined if no debugger can attach. */
  elapsedUsage(): (() => ThreadUsage) | undefined {
    if (!mayBeDebugged()) return undefined;
    return () => {
      const marked = this.mark(readUsage(this.#box));
      return marked === PAUSED || marked === UNCOUNTED ? marked : UNKNOWN_USAGE;
    };
  }

  /**
   * V8 tells a new debugger of an existing pause before it confirms `Debugger.enable`. The session is short, because a
   * thread pauses and stays paused for as long as any debugger is enabled.
   */
  async #ask(nowMs: number): Promise<void> {
    this.#askedMs = nowMs;
    let [isPaused, isEnabled] = [false, false];
    const onEvent = (method: string): void => {
      if (method === 'Debugger.paused' && !isEnabled) isPaused = true;
    };
    await inspectThread(this.#worker, (post) => post('Debugger.enable').then(() => (isEnabled = true)), onEvent).catch(
      () => undefined,
    );
    this.#askedMs = undefined;
    this.#isPaused = isPaused;
    if (isPaused) recordPause(this.#box, this.#clock.monotonicMs());
  }
}
