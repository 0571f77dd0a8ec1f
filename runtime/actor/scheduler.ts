import { performance } from 'node:perf_hooks';
import { afterIo } from '../clock.ts';

/** Enough to handle a few frames and send their replies. */
const PROMPT_TASKS = 8;

/**
 * Creates the scheduler of a thread, which runs the turns of its mailbox and sends its frames.
 *
 * A thread that has just woken up has nothing else to do. Its first tasks therefore run as soon as the current callback
 * and its promises have finished, without another pass of the event loop. A thread that stays busy runs them after it
 * has polled for I/O. That lets the mailbox choose between the messages of all links, fills the frames, and keeps
 * timers and sockets served.
 */
export function createScheduler(): (task: () => void, mustYield?: boolean) => void {
  const { nodeTiming } = performance;
  let sleptMs = 0;
  let left = 0;
  return (task, mustYield = false) => {
    const { idleTime } = nodeTiming;
    if (idleTime !== sleptMs) left = PROMPT_TASKS;
    sleptMs = idleTime;
    if (mustYield || left === 0) return afterIo(task);
    left--;
    // A tick that is queued by a microtask runs after all other microtasks.
    void Promise.resolve(task).then(process.nextTick);
  };
}
