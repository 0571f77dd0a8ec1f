/** The worker side of a thread. It loads the actor and serves the supervisor's control calls. */
import { writeFileSync } from 'node:fs';
import { parentPort, workerData } from 'node:worker_threads';
import { expose } from 'comlink';
import nodeEndpoint from 'comlink/dist/esm/node-adapter.mjs';
import { afterIo, systemClock } from '../clock.ts';
import { withCode } from '../errors.ts';
import type { createLog } from '../logging/logging.ts';
import type { Notice, WorkerControl, WorkerStart } from './control.ts';
import { isWorkerIdle } from './dispatch/hang-probes.ts';
import { createControl, type Thread } from './serve-control.ts';
import { Collector, compactAfterStart } from './vitals/collector.ts';
import { countWasmMemories } from './vitals/external-memory.ts';
import { FlightRecorder } from './vitals/flight-recorder.ts';
import { recordFlushes } from './vitals/flushes.ts';
import { LoopDelay } from './vitals/loop-delay.ts';
import { readTaskStat, threadCpuSeconds } from './vitals/task-stat.ts';

// A bundle evaluates its actor's modules before it calls `serveThread`.
countWasmMemories();

/** What differs between the thread of a node's actor and that of a program's. */
interface ThreadParts extends Pick<Thread, 'load' | 'meterThread'> {
  readonly createLog: typeof createLog;
  /** Called once the actor is ready. */
  readonly started: () => void;
  /** Called once the actor has stopped gracefully. */
  readonly stopped?: () => void;
}

/** Runs the actor of this thread. Call it once. */
export function serveThread({ load, meterThread, createLog, started, stopped }: ThreadParts): void {
  const start = workerData as WorkerStart;
  nameThread(start.name);
  const log = createLog(start.name, start.log, (line) => notify({ notice: 'log', line }));
  const box = new FlightRecorder(start.box, start.names, start.maxHeapMb);
  box.recordTaskId(readTaskStat()?.id ?? 0);
  recordFlushes(box);
  // The supervisor is notified of the crash, but only this thread has the full stack trace.
  process.on('uncaughtExceptionMonitor', (error, origin) => log.fatal({ err: error, origin }, 'actor died'));
  // The last heartbeat may be a second old. `exit` is not emitted if a listener of an uncaught error throws.
  const recordCpuTime = (): void => box.recordCpuTime(threadCpuSeconds());
  process.on('uncaughtExceptionMonitor', recordCpuTime).once('exit', recordCpuTime);
  const thread: Thread = {
    log,
    box,
    delay: new LoopDelay(),
    clock: systemClock,
    load,
    meterThread,
    started() {
      started();
      compactAfterStart();
    },
    notify,
    crash,
    isIdle: isWorkerIdle,
    host: undefined,
    isReady: false,
  };
  const beat = keepBeating(thread, start);
  const control = createControl(start, thread);
  // Only the supervisor's port keeps the thread alive, as `isWorkerIdle` requires.
  const connect: WorkerControl['connect'] = (binding) => control.connect(binding).finally(() => binding.port.unref());
  const stop: WorkerControl['stop'] = () => control.stop().finally(stopped);
  expose({ ...control, connect, stop, beat } satisfies WorkerControl, nodeEndpoint(parentPort!));
}

/** Throws in a separate task, so that no caller on the stack can catch the error. */
function crash(error: unknown): void {
  afterIo(() => {
    const end = (): never => {
      throw withCode(error);
    };
    // A program's listener would keep the thread alive with its mailbox closed. An error in a listener ends it.
    if (process.listenerCount('uncaughtException') > 0) process.on('uncaughtException', end);
    end();
  });
}

/** Names the thread, so that `top -H`, `ps -L` and debuggers can tell the actors apart. */
function nameThread(name: string): void {
  try {
    writeFileSync('/proc/thread-self/comm', name);
  } catch {
    // This is available only on Linux.
  }
}

/** Sends a notice to the supervisor. */
function notify(notice: Notice): void {
  parentPort!.postMessage(notice);
}

/** Starts the heartbeats, and returns a function that adds one. */
function keepBeating(thread: Thread, { beatMs, maxExternalMb }: WorkerStart): () => void {
  const collector = new Collector(thread.box, maxExternalMb, systemClock.monotonicMs());
  let cpuSeconds = 0;
  let dueMs = Number.POSITIVE_INFINITY;
  const beat = (lateMs = 0): void => {
    collector.check(systemClock.monotonicMs(), () => {
      thread.box.beat(systemClock.monotonicMs(), cpuSeconds, { lateMs, waiting: thread.host?.waiting ?? 0 });
    });
  };
  const tick = (): void => {
    cpuSeconds = threadCpuSeconds();
    const nowMs = systemClock.monotonicMs();
    const lateMs = Math.max(0, nowMs - dueMs);
    beat(lateMs);
    // It is normal that the thread is blocked while the actor starts.
    if (thread.isReady) thread.delay.record(lateMs);
    dueMs = nowMs + beatMs;
  };
  tick();
  setInterval(tick, beatMs).unref();
  return beat;
}
