import type { Notice } from '../actor/control.ts';
import { CodedError } from '../errors.ts';
import { showOutput } from '../logging/console.ts';
import type { LogLevel, LogOptions } from '../logging/logging.ts';
import type { Child } from './child.ts';
import type { ConnectionManager } from './connections.ts';
import { failureOf, type Incarnation } from './incarnation.ts';
import { Watchdog, watchIntervalMs } from './limits/watchdog.ts';
import type { DeathRecords } from './records/death-records.ts';
import type { SupervisorOptions } from './supervisor-options.ts';
import type { ActorThread, Death, Threads } from './threads/thread.ts';
import { unstartedThread } from './threads/unstarted-thread.ts';

/** How long termination may take, as a multiple of the shutdown time. A system call may be waiting for a slow disk. */
const TERMINATE_SHUTDOWNS = 4;

/** What the launcher needs of its supervisor. */
interface SupervisorParts {
  readonly threads: Threads;
  readonly children: readonly Child[];
  readonly names: readonly string[];
  readonly records: DeathRecords;
  readonly connections: ConnectionManager;
  onDeath(child: Child, thread: ActorThread, death: Death): void;
  fail(reason: CodedError): void;
}

/** Creates the thread of each incarnation, and forwards what that thread reports. */
export class Launcher {
  readonly #options: SupervisorOptions;
  readonly #parts: SupervisorParts;
  #logOptions: LogOptions;
  /** Set if a thread cannot be terminated. The process must then be killed, whatever else has failed. */
  #stuck: CodedError | undefined;
  /** Why the threads of guests that have not ended yet could not be terminated. */
  readonly #stuckGuests = new Set<CodedError>();
  readonly #alive = new Set<Child>();

  constructor(options: SupervisorOptions, parts: SupervisorParts) {
    this.#options = options;
    this.#parts = parts;
    this.#logOptions = options.logOptions;
  }

  get stuck(): CodedError | undefined {
    return this.#stuck;
  }

  /** True until its thread has exited, even if that is detached. */
  isAlive(child: Child): boolean {
    return this.#alive.has(child);
  }

  /** @throws THREAD_STUCK */
  requireThreadsEnded(): void {
    const [reason = this.#stuck] = this.#stuckGuests;
    if (reason) throw reason;
  }

  /** Applies to the threads that are created from now on. */
  setLogLevel(level: LogLevel): void {
    this.#logOptions = { ...this.#logOptions, level };
  }

  /** A thread that cannot be created counts as one that died at once. */
  spawn(child: Child): ActorThread {
    const { spec } = child;
    child.incarnation++;
    child.bornMs = this.#options.clock.monotonicMs();
    child.watchdog = new Watchdog(spec.name, spec.limits);
    let thread: ActorThread;
    try {
      if (child.failsNextStart) throw new CodedError('FAULT_INJECTED', 'fault injected by an operator');
      thread = this.#createThread(child);
    } catch (error) {
      child.failsNextStart = false;
      thread = unstartedThread(spec.name, error);
    }
    child.thread = thread;
    const { incarnation } = child;
    this.#alive.add(child);
    void thread.died.then((death) => {
      this.#alive.delete(child);
      this.#options.deliveries?.close({ name: spec.name, incarnation }, death.reason.code);
      this.#parts.onDeath(child, thread, death);
    });
    return thread;
  }

  #createThread(child: Child): ActorThread {
    const { spec } = child;
    const thread: ActorThread = this.#parts.threads.create(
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
        onStuck: (reason) => {
          if (spec.isGuest) return this.#onGuestStuck({ child, thread }, reason);
          this.#stuck = reason;
          this.#parts.fail(reason);
        },
        onNotice: (notice) => this.#onNotice(child, thread, notice),
      },
    );
    return thread;
  }

  /** The guest counts as dead, but the supervisor starts no other incarnation until this thread has ended. */
  #onGuestStuck({ child, thread }: Incarnation, reason: CodedError): void {
    this.#stuckGuests.add(reason);
    void thread.died.then(() => this.#stuckGuests.delete(reason));
    const message = `${child.spec.name} is blocked in a system call, such as that of execSync, and stays down until the call returns`;
    this.#options.log.warn({ child: child.spec.name }, message);
    this.#parts.onDeath(child, thread, failureOf(new CodedError('THREAD_STUCK', message)));
  }

  /** A thread's last notices can arrive after it was detached. */
  #onNotice(child: Child, thread: ActorThread, notice: Notice): void {
    const { name } = child.spec;
    if (notice.notice === 'log') this.#options.onLog?.(notice.line);
    else if (notice.notice === 'output') showOutput(notice);
    else if (notice.notice === 'refused') this.#options.deliveries?.refused(notice.from, name);
    else if (notice.notice === 'deadLetter') this.#parts.records.complete(name, notice);
    else if (child.thread !== thread) return;
    else if (notice.notice === 'slowHandler') child.slowHandler = notice.handler;
    else {
      const peer = this.#parts.children.find(({ spec }) => spec.name === notice.peer);
      // Ignore the closed port of an earlier incarnation.
      if (!peer || peer.incarnation === notice.incarnation) this.#parts.connections.repair(name, notice.peer);
    }
  }
}
