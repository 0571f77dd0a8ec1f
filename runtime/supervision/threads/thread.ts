import { Worker, type WorkerOptions } from 'node:worker_threads';
import { type Remote, transfer, wrap } from 'comlink';
import nodeEndpoint from 'comlink/dist/esm/node-adapter.mjs';
import {
  type DeclaredActor,
  isNotice,
  type Notice,
  type Outcome,
  type PortBinding,
  resultOf,
  type WorkerControl,
  type WorkerStart,
} from '../../actor/control.ts';
import type { ThreadFault } from '../../actor/fault.ts';
import { createRecorderMemory } from '../../actor/vitals/flight-recorder.ts';
import { requireSameBuild } from '../../build-identity.ts';
import type { Clock } from '../../clock.ts';
import { CodedError, fromErrorRecord, toErrorRecord } from '../../errors.ts';
import type { LogLevel } from '../../logging/logging.ts';
import { suspendHeapSize } from '../../v8-flags.ts';
import { afterOwnTime, type ThreadUsage } from '../limits/own-time.ts';
import { Breakpoints } from './breakpoints.ts';
import { ControlCalls } from './control-calls.ts';
import type { CpuProfile } from './cpu-profile.ts';
import { Profiler } from './profiler.ts';
import { measureWorker } from './thread-memory.ts';
import { readCpuMs, readUsage, readUsageWithAsyncIo } from './thread-usage.ts';
import { entryPointOf, givenHeapFlags, leaveDeletedDirectory, residentBytes } from './worker-process.ts';

/**
 * The young generation size of a thread. With seven threads at maximum load, 24 MB instead of V8's default of 48 saves
 * 100 of a node's 600 MB and costs 2% more CPU. 96 MB gains nothing.
 */
const YOUNG_GENERATION_MB = 24;

/**
 * How far V8's own heap limit is above the actor's. V8's must never be reached: a single large allocation there, such as
 * that of a growing Map, aborts the whole process. This leaves room for what the actor reserves. A limit costs no memory.
 */
const HEAP_HEADROOM_MB = 12_288;

/** A termination that takes this long is repeated. */
const FIRST_REPEAT_MS = 100;
/**
 * The interval begins at 1 ms and grows by this factor. Each repeat adds a listener, and their removal takes quadratic
 * time. So there are 1,000 in the first two seconds, and fewer than 6,000 in five minutes.
 */
const REPEAT_GROWTH = 1.001;

/** How a thread ended. */
export interface Death {
  /** True for a crash: an error, an exit, out of memory or a stall. False if termination was requested. */
  readonly selfInflicted: boolean;
  readonly reason: CodedError;
  /** What it threw, with all its fields. */
  readonly thrown?: unknown;
  /** The stack trace, if it threw. */
  readonly stack: string;
  /** True if it exited by itself with code 0 and no error. */
  readonly orderly: boolean;
  /** True if the thread could not report the cause itself, so it must be read from its shared memory. */
  readonly unforeseen: boolean;
}

/** The start parameters of a thread, except for the shared memory, which is created here. */
export type ThreadStart = Omit<WorkerStart, 'box'>;

export interface ThreadOptions {
  /** The URL of a bundle that loads the actor. Defaults to a worker that imports the module. */
  readonly entry?: string | undefined;
  readonly clock: Clock;
  readonly youngHeapMb?: number | undefined;
  /** How long a thread may take to terminate. */
  readonly terminateMs: number;
  /** Called if it does not terminate. It is blocked in a system call and could still resume. */
  onStuck(reason: CodedError): void;
  /** Called with the notices that the thread sends. */
  onNotice(notice: Notice): void;
}

/** One incarnation of an actor, as the supervisor sees it. If the thread dies, pending calls reject with the reason. */
export interface ActorThread {
  readonly died: Promise<Death>;
  /** Its shared memory, which is readable even if the thread is blocked or dead. */
  readonly box: SharedArrayBuffer;
  /** True if it shares the supervisor's thread. Its time and memory are then not its own, and have no limits. */
  readonly isInline?: boolean;
  load(timeoutMs: number): Promise<DeclaredActor>;
  start(timeoutMs: number): Promise<void>;
  bind(binding: PortBinding, timeoutMs: number): Promise<void>;
  ready(timeoutMs: number): Promise<void>;
  /** Injects a fatal fault. Resolves before the fault takes effect. */
  inject(fault: ThreadFault, timeoutMs: number): Promise<void>;
  /** Passes news to the actor's `Layer`, in order with the other calls. One that has not loaded misses it. */
  inform?(news: unknown): void;
  /** Lets the process exit while the thread runs. */
  unref?(): void;
  /** Asks for a heartbeat now. */
  probe(): void;
  /** What the thread is doing, as the operating system sees it. */
  usage?(): ThreadUsage;
  /** Its CPU time so far, also after its end. Absent if it has no thread of its own. */
  cpuMs?(): number;
  /** The bytes in its heap and buffers, even while it is blocked. Null if it cannot be measured. */
  measureMemory?(): Promise<number | null>;
  /** Absent if it has no thread of its own. A termination ends the profile early. @throws PROFILE_FAILED */
  profile?(durationMs: number): Promise<CpuProfile>;
  /** Sets the log level and reopens the log file. */
  renewLog(level: LogLevel, timeoutMs: number): Promise<void>;
  /** Passes a new configuration to the actor. Rejects with the actor's error. */
  reconfigure(config: unknown, timeoutMs: number): Promise<void>;
  /** Asks the actor to stop, then ends the thread. Never rejects. */
  stop(timeoutMs: number): Promise<void>;
  /**
   * Terminates the thread immediately. Waits only for a pending system call, and only for a limited time.
   * @param verdict the reason, which makes this count as a crash. Without it, the termination is a requested one.
   */
  terminate(verdict?: CodedError): Promise<void>;
}

/** What actors run on. */
export interface Threads {
  /** @throws if the system cannot create a thread */
  create(start: ThreadStart, options: ThreadOptions): ActorThread;
  /** Called periodically, because actors also start threads of their own. */
  keepStartable?(): void;
  /** The memory of all threads together. */
  residentBytes?(): number | null;
}

export const workerThreads: Threads = {
  create(start, options) {
    requireSameBuild(options.entry);
    leaveDeletedDirectory();
    return new WorkerThread(start, options);
  },
  keepStartable: leaveDeletedDirectory,
  residentBytes,
};

/** Creates a worker whose `resourceLimits` apply even if the process was given a heap size. */
function createWorker(entry: URL, options: WorkerOptions): Worker {
  const restore = suspendHeapSize(givenHeapFlags());
  try {
    return new Worker(entryPointOf(entry), options).once('online', restore).once('exit', restore);
  } catch (error) {
    restore();
    throw error;
  }
}

/** A worker thread with its control calls, each raced against death and a deadline. */
export class WorkerThread implements ActorThread {
  readonly died: Promise<Death>;
  readonly box = createRecorderMemory();
  readonly #name: string;
  readonly #calls: ControlCalls;
  readonly #worker: Worker;
  readonly #control: Remote<WorkerControl>;
  readonly #options: ThreadOptions;
  readonly #profiler: Profiler;
  readonly #breakpoints: Breakpoints;
  readonly #callUsage = (): ThreadUsage => this.#breakpoints.mark(readUsageWithAsyncIo(this.box));
  #cpuMs = 0;
  #isStopRequested = false;
  #isStopGraceful = false;
  #verdict: CodedError | undefined;
  #ending: Promise<void> | undefined;
  #measurement: Promise<number | null> | undefined;

  constructor(start: ThreadStart, options: ThreadOptions) {
    this.#name = start.name;
    this.#options = options;
    const workerData: WorkerStart = { ...start, box: this.box };
    this.#worker = createWorker(new URL(options.entry ?? '../../worker.ts', import.meta.url), {
      name: start.name,
      workerData,
      resourceLimits: {
        maxOldGenerationSizeMb: start.maxHeapMb + HEAP_HEADROOM_MB,
        maxYoungGenerationSizeMb: options.youngHeapMb ?? YOUNG_GENERATION_MB,
      },
    });
    this.#control = wrap<WorkerControl>(nodeEndpoint(this.#worker));
    // Notices share the port with comlink's responses, which carry an id.
    this.#worker.on('message', (message: unknown) => {
      if (isNotice(message)) options.onNotice(message);
    });
    this.died = this.#death();
    this.#profiler = new Profiler(start.name, options.clock, {
      worker: this.#worker,
      ping: () => this.#control.beat(),
    });
    this.#breakpoints = new Breakpoints(this.#worker, this.box, options.clock);
    this.#calls = new ControlCalls(start.name, options.clock, this.died);
  }

  load(timeoutMs: number): Promise<DeclaredActor> {
    return this.#call('load', () => this.#control.load(), timeoutMs).finally(() =>
      requireSameBuild(this.#options.entry),
    );
  }

  start(timeoutMs: number): Promise<void> {
    return this.#call('start', () => this.#control.start(), timeoutMs);
  }

  bind(binding: PortBinding, timeoutMs: number): Promise<void> {
    return this.#call('bind', () => this.#control.connect(transfer(binding, [binding.port])), timeoutMs);
  }

  ready(timeoutMs: number): Promise<void> {
    return this.#call('ready', () => this.#control.ready(), timeoutMs);
  }

  inject(fault: ThreadFault, timeoutMs: number): Promise<void> {
    return this.#call('inject', () => this.#control.inject(fault), timeoutMs);
  }

  usage(): ThreadUsage {
    return this.#breakpoints.mark(readUsage(this.box));
  }

  cpuMs(): number {
    this.#cpuMs = Math.max(this.#cpuMs, readCpuMs(this.box));
    return this.#cpuMs;
  }

  measureMemory(): Promise<number | null> {
    if (this.#ending !== undefined) return Promise.resolve(null);
    this.#measurement ??= measureWorker(this.#worker).finally(() => {
      this.#measurement = undefined;
    });
    return this.#measurement;
  }

  profile(durationMs: number): Promise<CpuProfile> {
    return this.#profiler.record(durationMs);
  }

  inform(news: unknown): void {
    void this.#control.inform(news);
  }

  unref(): void {
    this.#worker.unref();
  }

  probe(): void {
    void this.#control.beat();
  }

  renewLog(level: LogLevel, timeoutMs: number): Promise<void> {
    return this.#call('renewLog', () => this.#control.renewLog(level), timeoutMs);
  }

  reconfigure(config: unknown, timeoutMs: number): Promise<void> {
    return this.#call('reconfigure', () => this.#control.reconfigure(config), timeoutMs);
  }

  async stop(timeoutMs: number): Promise<void> {
    this.#isStopRequested = this.#isStopGraceful = true;
    // Elapsed time counts here, because whoever stops a process allows it only so long.
    const usage = this.#breakpoints.elapsedUsage();
    await this.#calls.run<Outcome<void>>('stop', () => this.#control.stop(), timeoutMs, usage).catch(() => undefined);
    await this.terminate();
  }

  terminate(verdict?: CodedError): Promise<void> {
    if (verdict === undefined) this.#isStopRequested = true;
    this.#verdict ??= verdict;
    // Terminate only once, even if this is called again while the thread is exiting.
    this.#ending ??= this.#end();
    return this.#ending;
  }

  async #end(): Promise<void> {
    const { clock, terminateMs, onStuck } = this.#options;
    // A thread that is terminated cannot record its CPU time, and the system forgets it.
    this.cpuMs();
    let cancel = (): void => undefined;
    const late = new Promise<void>((resolve) => {
      cancel = afterOwnTime(clock, terminateMs, this.#callUsage, () => {
        onStuck(
          new CodedError('THREAD_STUCK', `the thread of ${this.#name} cannot be terminated: the process must exit`, {
            actor: this.#name,
            terminate_ms: terminateMs,
          }),
        );
        resolve();
      });
    });
    await Promise.race([this.#terminateWorker(late), late]);
    cancel();
  }

  /**
   * One termination ends only the callback that is running. Node.js then still calls the handlers of the HTTP requests
   * that have already arrived, and each may loop again. So it is repeated, until `late` settles.
   */
  async #terminateWorker(late: Promise<void>): Promise<void> {
    const profiled = this.#profiler.finish();
    if (profiled !== undefined) await profiled;
    // See `measureWorker`. A thread that does not answer could not be terminated either.
    if (this.#measurement !== undefined) await Promise.race([this.#measurement, this.died]);
    const { clock } = this.#options;
    const repeat = (intervalMs: number): void => {
      void this.#worker.terminate();
      cancel = clock.after(intervalMs, () => repeat(intervalMs * REPEAT_GROWTH));
    };
    let cancel = clock.after(FIRST_REPEAT_MS, () => repeat(1));
    await Promise.race([this.#worker.setMaxListeners(0).terminate(), late]);
    cancel();
  }

  #death(): Promise<Death> {
    return new Promise((resolve) => {
      let error: unknown;
      this.#worker.on('error', (cause) => {
        error = cause;
      });
      this.#worker.on('exit', (exitCode) => resolve(this.#describeExit(error, exitCode)));
    });
  }

  #describeExit(error: unknown, exitCode: number): Death {
    const threw = error !== undefined && this.#verdict === undefined;
    const reason = this.#verdict ?? (threw ? fromErrorRecord(toErrorRecord(error)) : this.#exited(exitCode));
    const stack = threw && error instanceof Error ? (error.stack ?? '') : '';
    return {
      selfInflicted: !this.#isStopRequested || (threw && this.#isStopGraceful),
      reason,
      thrown: threw ? error : undefined,
      stack,
      orderly: !threw && !this.#isStopRequested && this.#verdict === undefined && exitCode === 0,
      unforeseen: !threw || reason.code === 'ERR_WORKER_OUT_OF_MEMORY',
    };
  }

  #exited(exitCode: number): CodedError {
    const data = { actor: this.#name, exitCode };
    if (this.#isStopRequested) return new CodedError('ACTOR_KILLED', `${this.#name} was terminated on request`, data);
    return new CodedError('ACTOR_EXITED', `the thread of ${this.#name} exited with code ${exitCode}`, data);
  }

  async #call<T>(what: string, call: () => Promise<Outcome<T>>, timeoutMs: number): Promise<T> {
    return resultOf(await this.#calls.run(what, call, timeoutMs, this.#callUsage));
  }
}
