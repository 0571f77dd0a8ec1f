import type { Worker } from 'node:worker_threads';
import { afterAwake, type Clock } from '../../clock.ts';
import { CodedError, toErrorRecord } from '../../errors.ts';
import type { CpuProfile } from './cpu-profile.ts';
import { inspectThread, type Post } from './inspector.ts';

/** How long a thread may take to start or stop its profiler. */
export const PROFILER_TIMEOUT_MS = 30_000;

/** A thread that does not return to its event loop in this time counts as blocked. */
const BLOCKED_MS = 1_000;

interface ProfiledWorker {
  readonly worker: Worker;
  /** Resolves when its event loop turns. */
  ping(): Promise<unknown>;
}

/** Samples the stack of one thread, even while that is busy. It records names and times, and no values. */
export class Profiler {
  readonly #name: string;
  readonly #clock: Clock;
  readonly #target: ProfiledWorker;
  #recording: Promise<CpuProfile> | undefined;
  #endEarly = (): void => undefined;

  constructor(name: string, clock: Clock, target: ProfiledWorker) {
    this.#name = name;
    this.#clock = clock;
    this.#target = target;
    target.worker.once('exit', () => this.#endEarly());
  }

  /** @throws PROFILE_FAILED */
  async record(durationMs: number): Promise<CpuProfile> {
    if (this.#recording !== undefined) throw this.#failure('another profile of it is being recorded');
    const endedEarly = new Promise<void>((resolve) => {
      this.#endEarly = resolve;
    });
    this.#recording = inspectThread(this.#target.worker, (post) => this.#sample(post, durationMs, endedEarly));
    try {
      return await this.#recording;
    } catch (error) {
      throw this.#failure(toErrorRecord(error).message);
    } finally {
      this.#recording = undefined;
    }
  }

  /** Ends a recording early, so that it outlives a thread that is about to be terminated. Undefined if there is none. */
  finish(): Promise<unknown> | undefined {
    this.#endEarly();
    return this.#recording?.catch(() => undefined);
  }

  async #sample(post: Post, durationMs: number, endedEarly: Promise<void>): Promise<CpuProfile> {
    await this.#inTime(this.#start(post));
    await endedEarly.then(this.#clock.after(durationMs, this.#endEarly));
    return (await this.#inTime(post<{ profile: CpuProfile }>('Profiler.stop'))).profile;
  }

  async #start(post: Post): Promise<void> {
    await post('Profiler.enable');
    const isBlocked = await this.#isBlocked();
    await post('Profiler.start');
    if (!isBlocked) return;
    // V8 cannot name a loop that it optimized before the profile began. Coverage makes it compile everything again.
    await post('Profiler.startPreciseCoverage');
    await post('Profiler.stopPreciseCoverage');
  }

  #isBlocked(): Promise<boolean> {
    return new Promise((resolve) => {
      const cancel = afterAwake(this.#clock, BLOCKED_MS, () => resolve(true));
      void this.#target
        .ping()
        .then(() => resolve(false))
        .finally(cancel);
    });
  }

  #inTime<T>(answer: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const expire = (): void => reject(new Error('its thread is blocked in a system call or in native code'));
      void answer.then(resolve, reject).finally(afterAwake(this.#clock, PROFILER_TIMEOUT_MS, expire));
    });
  }

  #failure(reason: string): CodedError {
    return new CodedError('PROFILE_FAILED', `cannot profile ${this.#name}: ${reason}`, { name: this.#name });
  }
}
