import { performance } from 'node:perf_hooks';
import { afterIo } from '../clock.ts';
import { showNewWrites } from '../logging/console.ts';
import { timers } from '../timers.ts';

/** Enough to handle a few frames and send their replies. */
const PROMPT_TASKS = 8;

type Task = () => void;

const { nextTick } = timers;

/** Runs the turns of an actor's mailbox, and sends its frames. */
export interface Scheduler {
  /** Runs a task later in this turn of the event loop. With `mustYield`, pending I/O is handled first. */
  schedule(task: Task, mustYield?: boolean): void;
  /** Like `schedule`, but the task may run within this call if it overtakes no other. */
  hurry(task: Task): void;
  /** Says that a reply has resumed a caller, who must run before the messages that came after that reply. */
  resumed(): void;
}

/** A scheduler that keeps the order of its tasks, and leaves their time to `schedule`. */
export function plainScheduler(schedule: (task: Task) => void): Scheduler {
  return { schedule, hurry: schedule, resumed: () => undefined };
}

/**
 * A thread that has just woken up has nothing else to do. Its first tasks therefore run as soon as the current callback
 * and its promises have finished, without another pass of the event loop. A thread that stays busy runs them after it
 * has polled for I/O. That lets the mailbox choose between the messages of all links, fills the frames, and keeps
 * timers and sockets served.
 */
export class ThreadScheduler implements Scheduler {
  #sleptMs = 0;
  #promptLeft = PROMPT_TASKS;
  /** The tasks that have been scheduled, and have not started. */
  #pending = 0;
  /** The tasks that run at the end of `receive`. */
  readonly #held: Task[] = [];
  #isReceiving = false;
  #hasResumed = false;

  schedule(task: Task, mustYield = false): void {
    const isPrompt = !mustYield && this.#takePrompt();
    if (isPrompt && this.#isReceiving) this.#held.push(task);
    else this.#defer(task, isPrompt);
  }

  hurry(task: Task): void {
    if (this.#isReceiving || this.#pending > 0) {
      this.schedule(task);
      return;
    }
    try {
      task();
    } catch (error) {
      // As in any other task, it is not the caller's error.
      nextTick(() => {
        throw error;
      });
    }
  }

  resumed(): void {
    this.#hasResumed = true;
  }

  /** Says that the thread has waited for a frame without sleeping. */
  waited(): void {
    this.#promptLeft = PROMPT_TASKS;
  }

  /** Delivers frames from the event loop. Unless they resume a caller, their tasks need not wait for promises. */
  receive<T>(deliver: (source: T) => void, source: T): void {
    const held = this.#held;
    this.#isReceiving = true;
    this.#hasResumed = false;
    try {
      deliver(source);
      // What a sender printed before these frames must precede what they cause.
      showNewWrites();
      while (held.length > 0 && !this.#hasResumed) held.shift()!();
    } finally {
      this.#isReceiving = false;
      while (held.length > 0) this.#defer(held.shift()!, true);
    }
  }

  #takePrompt(): boolean {
    if (this.#promptLeft === 0) {
      const { idleTime } = performance.nodeTiming;
      if (idleTime === this.#sleptMs) return false;
      this.#sleptMs = idleTime;
      this.#promptLeft = PROMPT_TASKS;
    }
    this.#promptLeft--;
    return true;
  }

  #defer(task: Task, isPrompt: boolean): void {
    const run = (): void => {
      this.#pending--;
      task();
    };
    this.#pending++;
    // A tick that is queued by a microtask runs after all other microtasks.
    if (isPrompt) void Promise.resolve(run).then(nextTick);
    else afterIo(run);
  }
}
