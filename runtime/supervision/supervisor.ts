import { CodedError, toErrorRecord } from '../errors.ts';
import type { LogLevel } from '../logging/logging.ts';
import type { ActorStatus, ChildSpec, Fault, GroupSpec } from './child-spec.ts';
import { type Child, childrenOf } from './core/state.ts';
import { Driver } from './driver.ts';
import { MainActor, type MainPart } from './main-actor.ts';
import type { SupervisorOptions } from './supervisor-options.ts';
import type { CpuProfile } from './threads/cpu-profile.ts';
import type { ActorThread } from './threads/thread.ts';

const NO_MAIN_PART: MainPart = { uses: [], observes: false, started: () => undefined };

/** The timeout of a control command. A healthy thread responds immediately. */
const COMMAND_TIMEOUT_MS = 5_000;

/**
 * Starts actors on their threads, connects and monitors them, and restarts those that die together with their declared
 * dependents. These are its commands. core/step.ts decides what follows from them, and driver.ts carries that out.
 */
export class Supervisor {
  /** Resolves with the reason if the supervisor gives up. Otherwise it stays pending. */
  readonly failed: Promise<CodedError>;
  readonly #options: SupervisorOptions;
  readonly #main: MainActor;
  readonly #driver: Driver;

  constructor(options: SupervisorOptions) {
    const { clock, random, log, meters, main = NO_MAIN_PART } = options;
    this.#options = options;
    this.#main = new MainActor(main, {
      clock,
      random,
      log,
      meterThread: meters?.meterThread,
      status: () => this.status(),
      fail: (error) => this.#driver.fail(error),
    });
    this.#driver = new Driver(options, this.#main);
    this.failed = this.#driver.failure.promise;
  }

  /** Starts all actors. On failure, stops those that have started. @throws the first actor's error, THREAD_STUCK */
  async start(): Promise<void> {
    await this.#main.host.start();
    await this.#main.host.ready();
    try {
      await this.#driver.command({ type: 'start' });
    } catch (reason) {
      await this.stop();
      const { stuck } = this.#driver.launcher;
      if (stuck === undefined || stuck.message === toErrorRecord(reason).message) throw reason;
      const { code, message } = toErrorRecord(reason);
      throw new CodedError(stuck.code, `${code}: ${message}; and ${stuck.message}`, stuck.data);
    }
  }

  /** Stops all actors in reverse order, each within its shutdown time. Aborts a start that is in progress. */
  async stop(): Promise<void> {
    const { hooks } = this.#options;
    await this.#driver.command({ type: 'stop' });
    await hooks?.drain(this.#main.connectionEnd, { restarting: [], isUrgent: false });
    await this.#main.host.stop();
    hooks?.exited(this.#main.connectionEnd, null);
  }

  /**
   * Starts another actor, in a group of its own, so that no other restart waits for it. Resolves when it is ready.
   * @throws SUPERVISOR_STOPPED, or the actor's error. Nothing of it is kept then.
   */
  add(spec: ChildSpec, policy: Pick<GroupSpec, 'intensity' | 'exceeded'>): Promise<void> {
    return this.#driver.command({ type: 'add', group: { ...policy, name: spec.name, children: [spec] } });
  }

  /** Gracefully stops an actor that was added, even while it starts, and forgets it. @throws ACTOR_UNKNOWN */
  async remove(name: string): Promise<void> {
    await this.#driver.command({ type: 'remove', child: this.#child(name) });
  }

  /** A pool that is down gets the size at its next start. @throws the error of a new instance, and then keeps its size */
  async resize(name: string, size: number): Promise<void> {
    await this.#driver.command({ type: 'resize', pool: this.#child(name).pool!, size });
  }

  /** The actors whose threads have not exited. `stop` waits for the last of them. */
  get living(): string[] {
    const { state, launcher } = this.#driver;
    return childrenOf(state).flatMap((child) => (launcher.isAlive(child) ? child.spec.name : []));
  }

  /** After `stop`, a thread in a system call may still keep the process from exiting. @throws THREAD_STUCK */
  requireThreadsEnded(): void {
    const { stuck } = this.#driver.launcher;
    if (stuck) throw stuck;
  }

  /**
   * Kills an actor, which is then restarted. `terminate` ends the thread from outside and does not count as a crash.
   * The other faults are injected into the thread and do count. Resolves once the thread has ended or the fault is
   * sent.
   * @throws ACTOR_UNKNOWN, ACTOR_DOWN
   */
  async kill(name: string, by: Fault = 'terminate'): Promise<void> {
    const thread = this.#thread(name);
    if (by === 'terminate') return thread.terminate();
    if (by === 'start') this.#driver.launcher.failNextStart(this.#child(name));
    await thread.inject(by === 'start' ? 'throw' : by, COMMAND_TIMEOUT_MS);
  }

  /**
   * Gracefully restarts an actor and its dependents, and resolves when they are running. Also starts an actor that is
   * backing off or has ended.
   * @param config the configuration for this and all later starts. Defaults to the previous one.
   * @throws ACTOR_UNKNOWN, SUPERVISOR_STOPPED, ACTOR_DOWN if the actor did not come back
   */
  async restart(name: string, config?: unknown): Promise<void> {
    const child = this.#child(name);
    if (config !== undefined) this.#driver.dispatch({ type: 'configure', child, config });
    await this.#driver.command({ type: 'restart', child });
  }

  /** Like `restart`, but an actor that has not ended is only awaited. */
  async startActor(name: string): Promise<void> {
    await this.#driver.command({ type: 'revive', child: this.#child(name) });
  }

  /** Gracefully stops an actor, until it is started again. @throws ACTOR_UNKNOWN */
  async stopActor(name: string): Promise<void> {
    await this.#driver.command({ type: 'retire', child: this.#child(name) });
  }

  /**
   * Gives an actor a new configuration without restarting it. Later incarnations start with it too.
   * @throws ACTOR_UNKNOWN; the error with which a running actor rejects the configuration, and keeps the previous one
   */
  async reconfigure(name: string, config: unknown): Promise<void> {
    const child = this.#child(name);
    await this.#driver.command({ type: 'settle', child });
    await this.#driver.launcher.current(child)?.thread.reconfigure(config, child.spec.startTimeoutMs);
    this.#driver.dispatch({ type: 'configure', child, config });
  }

  /**
   * Starts or gracefully stops an on-demand actor, without waiting for it. A failed start counts as a crash.
   * @throws ACTOR_UNKNOWN
   */
  setActive(name: string, isActive: boolean): void {
    this.#driver.dispatch({ type: 'activate', child: this.#child(name, childrenOf(this.#driver.state)), isActive });
  }

  /** Sets the log level of all threads and makes them reopen the log file. */
  async renewLog(level: LogLevel): Promise<void> {
    // An actor that restarts in the meantime gets the new level too.
    this.#driver.launcher.setLogLevel(level);
    await Promise.allSettled(this.#driver.current().map(({ thread }) => thread.renewLog(level, COMMAND_TIMEOUT_MS)));
  }

  /** Records a CPU profile of an actor's thread. @throws ACTOR_UNKNOWN, ACTOR_DOWN, PROFILE_FAILED */
  async profile(name: string, durationMs: number): Promise<CpuProfile> {
    const thread = this.#thread(name);
    if (thread.profile) return thread.profile(durationMs);
    throw new CodedError('PROFILE_FAILED', `cannot profile ${name}: it has no thread of its own`, { name });
  }

  status(): ActorStatus[] {
    const { launcher, reporter } = this.#driver;
    return this.#active().map((child) => reporter.statusOf(child, launcher.current(child)));
  }

  #active(): Child[] {
    return childrenOf(this.#driver.state).filter(({ isActive }) => isActive);
  }

  #child(name: string, among = this.#active()): Child {
    const child = among.find(({ spec }) => spec.name === name);
    if (child) return child;
    const names = among.map(({ spec }) => spec.name).join(', ');
    throw new CodedError('ACTOR_UNKNOWN', `there is no actor ${name}: the node has ${names}`, { name });
  }

  #thread(name: string): ActorThread {
    const thread = this.#driver.launcher.current(this.#child(name))?.thread;
    if (thread) return thread;
    throw new CodedError('ACTOR_DOWN', `${name} is currently down. Retry shortly.`, { name });
  }
}
