import type { DeclaredActor, Notice } from '../actor/control.ts';
import { CodedError } from '../errors.ts';
import { showOutput } from '../logging/console.ts';
import type { LogLevel, LogOptions } from '../logging/logging.ts';
import type { ThreadEvent } from './core/events.ts';
import type { Child } from './core/state.ts';
import { failureOf, type Incarnation, isCurrent, ranMsOf } from './incarnation.ts';
import { Watchdog, watchIntervalMs } from './limits/watchdog.ts';
import type { DeathRecords } from './records/death-records.ts';
import type { SupervisorOptions } from './supervisor-options.ts';
import type { ActorThread, Death, ThreadOptions, Threads } from './threads/thread.ts';
import { unstartedThread } from './threads/unstarted-thread.ts';

/** How long termination may take, as a multiple of the shutdown time. A system call may be waiting for a slow disk. */
const TERMINATE_SHUTDOWNS = 4;

const NOTHING_DECLARED: DeclaredActor = {
  uses: [],
  listens: [],
  observes: false,
  vocabulary: { tell: [], ask: [], event: {} },
};

/** What the launcher needs of its supervisor. */
interface SupervisorParts {
  readonly threads: Threads;
  readonly names: readonly string[];
  readonly records: DeathRecords;
  report(incarnation: Incarnation, event: ThreadEvent): void;
  portClosed(name: string, peer: string, peerIncarnation: number): void;
}

/** Creates the thread of each incarnation, and forwards what that thread reports. */
export class Launcher {
  readonly #options: SupervisorOptions;
  readonly #parts: SupervisorParts;
  #logOptions: LogOptions;
  readonly #latest = new WeakMap<Child, Incarnation>();
  /** The children whose threads have not exited, with the reason if one could not be terminated. */
  readonly #alive = new Map<Child, CodedError | null>();
  /** An injected fault: their next threads cannot be created. */
  readonly #failingStarts = new WeakSet<Child>();

  constructor(options: SupervisorOptions, parts: SupervisorParts) {
    this.#options = options;
    this.#parts = parts;
    this.#logOptions = options.logOptions;
  }

  /** Why a thread that has not exited could not be terminated. */
  get stuck(): CodedError | undefined {
    return this.#alive.values().find((reason) => reason !== null);
  }

  isAlive(child: Child): boolean {
    return this.#alive.has(child);
  }

  /** For a child that has been spawned. Its thread may have exited. */
  latest(child: Child): Incarnation {
    return this.#latest.get(child)!;
  }

  /** Undefined unless the child is up. */
  current(child: Child): Incarnation | undefined {
    const incarnation = this.#latest.get(child);
    return incarnation && isCurrent(incarnation) ? incarnation : undefined;
  }

  /** Applies to the threads that are created from now on. */
  setLogLevel(level: LogLevel): void {
    this.#logOptions = { ...this.#logOptions, level };
  }

  failNextStart(child: Child): void {
    this.#failingStarts.add(child);
  }

  spawn(child: Child): Incarnation {
    const { spec, incarnation: number } = child;
    const incarnation: Incarnation = {
      child,
      number,
      bornMs: this.#options.clock.monotonicMs(),
      thread: this.#createThread(child, {
        onStuck: (reason) => this.#onStuck(incarnation, reason),
        onNotice: (notice) => this.#onNotice(incarnation, notice),
      }),
      watchdog: new Watchdog(spec.name, spec.limits),
      declared: NOTHING_DECLARED,
      slowHandler: undefined,
    };
    this.#latest.set(child, incarnation);
    this.#alive.set(child, null);
    void incarnation.thread.died.then((death) => {
      this.#alive.delete(child);
      this.#options.hooks?.exited({ name: spec.name, incarnation: number }, death);
      this.reportDeath(incarnation, 'exited', death);
    });
    return incarnation;
  }

  reportDeath(incarnation: Incarnation, type: 'failed' | 'exited' | 'stuck', death: Death): void {
    this.#parts.report(incarnation, { type, death, ranMs: ranMsOf(incarnation, this.#options.clock.monotonicMs()) });
  }

  /** A thread that cannot be created counts as one that died at once. */
  #createThread(child: Child, listeners: Pick<ThreadOptions, 'onStuck' | 'onNotice'>): ActorThread {
    const { spec } = child;
    try {
      if (this.#failingStarts.delete(child)) throw new CodedError('FAULT_INJECTED', 'fault injected by an operator');
      return this.#parts.threads.create(
        {
          name: spec.name,
          incarnation: child.incarnation,
          module: spec.module,
          config: child.config,
          log: this.#logOptions,
          names: this.#parts.names,
          quarantine: this.#parts.records.quarantine(spec.name),
          beatMs: watchIntervalMs(spec.limits),
          maxHeapMb: spec.limits.maxHeapMb,
          maxExternalMb: spec.limits.maxExternalMb,
          tracing: this.#options.tracing,
        },
        {
          entry: spec.bundle,
          clock: this.#options.clock,
          youngHeapMb: spec.limits.youngHeapMb,
          terminateMs: (spec.isGuest ? 1 : TERMINATE_SHUTDOWNS) * spec.shutdownMs,
          ...listeners,
        },
      );
    } catch (error) {
      return unstartedThread(spec.name, error);
    }
  }

  #onStuck(incarnation: Incarnation, reason: CodedError): void {
    const { child } = incarnation;
    const { name, isGuest } = child.spec;
    const message = `${name} is blocked in a system call, such as that of execSync, and stays down until the call returns`;
    this.#alive.set(child, reason);
    if (isGuest) this.#options.log.warn({ child: name }, message);
    this.reportDeath(incarnation, 'stuck', failureOf(isGuest ? new CodedError('THREAD_STUCK', message) : reason));
  }

  /** A thread's last notices can arrive after it was told to end. */
  #onNotice(incarnation: Incarnation, notice: Notice): void {
    const { name } = incarnation.child.spec;
    if (notice.notice === 'log') this.#options.onLog?.(notice.line);
    else if (notice.notice === 'output') showOutput(notice);
    else if (notice.notice === 'lost') this.#options.hooks?.lost(notice.loss);
    else if (notice.notice === 'deadLetter') this.#parts.records.complete(name, notice);
    else if (notice.notice === 'slowHandler') incarnation.slowHandler = notice.handler;
    else if (isCurrent(incarnation)) this.#parts.portClosed(name, notice.peer, notice.incarnation);
  }
}
