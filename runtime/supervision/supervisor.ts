import { CodedError, toErrorRecord } from '../errors.ts';
import type { LogLevel } from '../logging/logging.ts';
import { remove } from '../util/remove.ts';
import { type Child, detach, markDead, markRunning, statusOf } from './child.ts';
import type { ActorStatus, ChildSpec, Fault, GroupSpec } from './child-spec.ts';
import { ConnectionManager } from './connections.ts';
import { type Decision, decide } from './decision.ts';
import { createGroup, type Group } from './group.ts';
import { attributeFailure, failureOf, type Incarnation, StartFailure } from './incarnation.ts';
import { Launcher } from './launcher.ts';
import { MainActor, type MainPart } from './main-actor.ts';
import { mainProtocol } from './main-protocol.ts';
import { NO_SUPERVISOR_METRICS, type SupervisorMetrics } from './meters.ts';
import { monitorThreads } from './monitor.ts';
import { DeathRecords } from './records/death-records.ts';
import { restartSet } from './restart-set.ts';
import type { SupervisorOptions } from './supervisor-options.ts';
import type { CpuProfile } from './threads/cpu-profile.ts';
import { type ActorThread, type Death, type Threads, workerThreads } from './threads/thread.ts';

const NO_MAIN_PART: MainPart = { uses: [], observes: false, started: () => undefined };

/** A requested restart may take this many start timeouts: one to start and one to become ready. */
const RESTART_STARTS = 2;
const RESTART_POLL_MS = 10;

/** The timeout of a control command. A healthy thread responds immediately. */
const COMMAND_TIMEOUT_MS = 5_000;

/**
 * Starts the actors of a node on their threads, connects and monitors them, and restarts those that die together with
 * their declared dependents. Each group applies its changes one at a time, in the order in which their causes were
 * observed, and never waits for another group.
 */
export class Supervisor {
  /** Resolves with the reason if the supervisor gives up. Otherwise it stays pending. */
  readonly failed: Promise<CodedError>;
  readonly #options: SupervisorOptions;
  readonly #threads: Threads;
  readonly #groups: Group[];
  readonly #children: Child[];
  readonly #launcher: Launcher;
  readonly #main: MainActor;
  readonly #connections: ConnectionManager;
  readonly #metrics: SupervisorMetrics;
  readonly #records: DeathRecords;
  #giveUp!: (reason: CodedError) => void;
  #stopping = false;
  #cancelWatch: () => void = () => undefined;

  constructor(options: SupervisorOptions) {
    const { clock, random, log, groups, meters, main = NO_MAIN_PART, threads = workerThreads } = options;
    this.#options = options;
    this.#threads = threads;
    this.#groups = groups.map((spec) => createGroup(spec, random));
    this.#children = this.#groups.flatMap(({ children }) => children);
    const names = [mainProtocol.name, ...this.#children.map(({ spec }) => spec.name)];
    this.failed = new Promise((resolve) => {
      this.#giveUp = resolve;
    });
    this.#main = new MainActor(main, {
      clock,
      random,
      log,
      meterThread: meters?.meterThread,
      status: () => this.status(),
      fail: (error) => this.#fail(new CodedError('SUPERVISOR_FAILED', toErrorRecord(error).message)),
    });
    this.#metrics = meters?.supervisorMetrics(this.#main.host.registry) ?? NO_SUPERVISOR_METRICS;
    this.#records = new DeathRecords(options, names, this.#metrics);
    this.#connections = new ConnectionManager(this.#main.connectionEnd, this.#children, {
      clock,
      log,
      metrics: this.#metrics,
      deliveries: options.deliveries,
      isStopping: () => this.#stopping,
      onUnresponsive: (culprit, death) => this.#change(culprit.child, () => this.#end(culprit, death)),
    });
    this.#launcher = new Launcher(options, {
      threads,
      names,
      children: this.#children,
      records: this.#records,
      connections: this.#connections,
      onDeath: (child, thread, death) => this.#onDeath(child, thread, death),
      fail: (reason) => this.#fail(reason),
    });
  }

  /** Starts all actors. On failure, stops those that have started. @throws the first actor's error, THREAD_STUCK */
  async start(): Promise<void> {
    await this.#main.host.start();
    await this.#main.host.ready();
    try {
      await this.#inAllGroups(() => {
        if (this.#stopping) throw stopped();
        this.#cancelWatch = monitorThreads(this.#children, this.#threads, this.#options, this.#main.delay);
        return this.#bringUp(this.#groups, this.#active(), (incarnations) => this.#allReady(incarnations));
      });
    } catch (error) {
      await this.stop();
      const reason = error instanceof StartFailure ? error.death.reason : error;
      const { stuck } = this.#launcher;
      if (stuck === undefined) throw reason;
      const { code, message } = toErrorRecord(reason);
      throw new CodedError(stuck.code, `${code}: ${message}; and ${stuck.message}`, stuck.data);
    }
  }

  /** Stops all actors in reverse order, each within its shutdown time. Aborts a start that is in progress. */
  async stop(): Promise<void> {
    this.#cease(stopped());
    const guests = this.#children.filter(({ spec }) => spec.isGuest);
    await Promise.all(guests.map((guest) => this.#groupOf(guest).changes.run(() => this.#takeDown([guest]))));
    await this.#inAllGroups(() => this.#takeDown(this.#children.filter(hasNoParent)));
    await this.#options.deliveries?.drain(this.#main.connectionEnd);
    await this.#main.host.stop();
    this.#options.deliveries?.close(this.#main.connectionEnd, stopped().code);
  }

  /**
   * Starts another actor, in a group of its own, so that no other restart waits for it. Resolves when it is ready.
   * @throws SUPERVISOR_STOPPED, or the actor's error. Nothing of it is kept then.
   */
  async add(spec: ChildSpec, policy: Pick<GroupSpec, 'intensity' | 'exceeded'>): Promise<void> {
    const group = createGroup({ ...policy, name: spec.name, children: [spec] }, this.#options.random);
    this.#groups.push(group);
    this.#children.push(...group.children);
    try {
      await group.changes.run(() => this.#bringUp([group], group.children, (all) => this.#allReady(all)));
    } catch (error) {
      this.#forget(group.children[0]!);
      throw error instanceof StartFailure ? error.death.reason : error;
    }
  }

  /** Gracefully stops an actor that was added, even while it starts, and forgets it. Ignores an unknown name. */
  async remove(name: string): Promise<void> {
    const child = this.#children.find(({ spec }) => spec.name === name);
    if (child === undefined) return;
    const group = this.#groupOf(child);
    child.isActive = false;
    if (child.phase === 'starting') group.interrupt?.(stopped());
    await group.changes.run(() => this.#takeDown([child]));
    if (this.#launcher.stuck === undefined) await child.ended;
    this.#forget(child);
  }

  /** The actors whose threads have not exited. `stop` waits for the last of them. */
  get living(): string[] {
    return this.#children.filter((child) => this.#launcher.isAlive(child)).map(({ spec }) => spec.name);
  }

  /** After `stop`, a thread in a system call may still keep the process from exiting. @throws THREAD_STUCK */
  requireThreadsEnded(): void {
    this.#launcher.requireThreadsEnded();
  }

  /**
   * Kills an actor, which is then restarted. `terminate` ends the thread from outside and does not count as a crash.
   * The other faults are injected into the thread and do count. Resolves once the thread has ended or the fault is
   * sent.
   * @throws ACTOR_UNKNOWN, ACTOR_DOWN
   */
  async kill(name: string, by: Fault = 'terminate'): Promise<void> {
    const child = this.#child(name);
    const { thread } = child;
    if (!thread) throw new CodedError('ACTOR_DOWN', `${name} is currently down. Retry shortly.`, { name });
    if (by === 'terminate') return thread.terminate();
    if (by === 'start') child.failsNextStart = true;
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
    child.config = config ?? child.config;
    const { children, changes } = this.#groupOf(child);
    const affected = restartSet(children, child);
    if (affected.length > 1) await this.#options.deliveries?.settle(affected.map(({ spec }) => spec.name));
    await this.#drain(affected);
    await changes.run(() => this.#replace(child, 'ORDERED'));
    const { clock } = this.#options;
    const untilMs = clock.monotonicMs() + RESTART_STARTS * child.spec.startTimeoutMs;
    while (affected.some(({ phase }) => phase !== 'running')) {
      if (this.#stopping) throw stopped();
      const lost = affected.find(({ phase }) => phase === 'ended' || phase === 'resting');
      if (lost || clock.monotonicMs() > untilMs) throw notBack(lost ?? child);
      await new Promise<void>((resolve) => clock.after(RESTART_POLL_MS, resolve));
    }
    if (this.#stopping) throw stopped();
  }

  /**
   * Gives an actor a new configuration without restarting it. Later incarnations start with it too.
   * @throws ACTOR_UNKNOWN; the error with which a running actor rejects the configuration, and keeps the previous one
   */
  async reconfigure(name: string, config: unknown): Promise<void> {
    const child = this.#child(name);
    await this.#groupOf(child).changes.run(async () => {
      await child.thread?.reconfigure(config, child.spec.startTimeoutMs);
      child.config = config;
    });
  }

  /**
   * Starts or gracefully stops an on-demand actor, without waiting for it. A failed start counts as a crash.
   * @throws ACTOR_UNKNOWN
   */
  setActive(name: string, isActive: boolean): void {
    const child = this.#child(name, [...this.#children]);
    this.#change(child, async () => {
      if (this.#stopping || child.isActive === isActive) return;
      child.isActive = isActive;
      if (isActive) return this.#revive(this.#groupOf(child), [child]);
      await this.#retire(child);
    });
  }

  /** Gracefully stops an actor, until `restart` starts it again. @throws ACTOR_UNKNOWN */
  async stopActor(name: string): Promise<void> {
    const child = this.#child(name);
    await this.#drain([child]);
    await this.#groupOf(child).changes.run(() => this.#retire(child));
  }

  /** Sets the log level of all threads and makes them reopen the log file. */
  async renewLog(level: LogLevel): Promise<void> {
    // An actor that restarts in the meantime gets the new level too.
    this.#launcher.setLogLevel(level);
    await Promise.allSettled(this.#children.map(({ thread }) => thread?.renewLog(level, COMMAND_TIMEOUT_MS)));
  }

  /** Records a CPU profile of an actor's thread. @throws ACTOR_UNKNOWN, ACTOR_DOWN, PROFILE_FAILED */
  async profile(name: string, durationMs: number): Promise<CpuProfile> {
    const { thread } = this.#child(name);
    if (!thread) throw new CodedError('ACTOR_DOWN', `${name} is currently down. Retry shortly.`, { name });
    if (thread.profile) return thread.profile(durationMs);
    throw new CodedError('PROFILE_FAILED', `cannot profile ${name}: it has no thread of its own`, { name });
  }

  status(): ActorStatus[] {
    const nowMs = this.#options.clock.monotonicMs();
    return this.#active().map((child) => statusOf(child, nowMs));
  }

  #active(): Child[] {
    return this.#children.filter(({ isActive }) => isActive);
  }

  #child(name: string, among = this.#active()): Child {
    const child = among.find(({ spec }) => spec.name === name);
    if (child) return child;
    const names = among.map(({ spec }) => spec.name).join(', ');
    throw new CodedError('ACTOR_UNKNOWN', `there is no actor ${name}: the node has ${names}`, { name });
  }

  #groupOf({ group }: Child): Group {
    return this.#groups.find(({ spec }) => spec === group)!;
  }

  #forget(child: Child): void {
    if (!this.#children.includes(child)) return;
    remove(this.#groups, this.#groupOf(child));
    remove(this.#children, child);
    child.cancelWait();
    this.#connections.forget(child.spec.name);
    this.#options.deliveries?.forget(child.spec.name);
  }

  /** Runs the work as a change of every group. A parent may add and remove its own actors meanwhile. */
  #inAllGroups(work: () => Promise<void>): Promise<void> {
    return this.#groups
      .filter(({ children }) => children.every(hasNoParent))
      .reduceRight(
        (inner, { changes }) =>
          () =>
            changes.run(inner),
        work,
      )();
  }

  /** Stops starting and restarting actors. */
  #cease(reason: CodedError): void {
    this.#stopping = true;
    this.#cancelWatch();
    for (const child of this.#children) child.cancelWait();
    for (const group of this.#groups) {
      group.cancelWake?.();
      group.interrupt?.(reason);
    }
  }

  #fail(reason: CodedError): void {
    this.#cease(reason);
    this.#giveUp(reason);
  }

  /**
   * Queues a change in the child's group that no caller awaits. An unexpected error is fatal, so that actors never stay
   * down unnoticed.
   */
  #change(child: Child, work: () => Promise<void>): void {
    if (!this.#children.includes(child)) return;
    this.#groupOf(child)
      .changes.run(work)
      .catch((error: unknown) => {
        if (!this.#stopping) this.#fail(new CodedError('SUPERVISOR_FAILED', toErrorRecord(error).message));
      });
  }

  /**
   * Starts the given actors in order, connects them, then runs `last`. On failure, all of them are stopped again.
   * @throws StartFailure with the actor that caused the failure
   */
  async #bringUp(
    groups: readonly Group[],
    children: readonly Child[],
    last: (incarnations: Incarnation[]) => Promise<void>,
  ): Promise<void> {
    if (this.#stopping || children.some(({ isActive }) => !isActive)) throw stopped();
    for (const child of children) {
      child.cancelWait();
      child.phase = 'starting';
    }
    const interrupted = new Promise<never>((_, reject) => {
      for (const group of groups) group.interrupt = reject;
    });
    try {
      await Promise.race([Promise.all(children.map(({ ended }) => ended)), interrupted]);
      await Promise.race([this.#startAll(children).then(last), interrupted]);
    } catch (error) {
      await Promise.all(children.map((child) => this.#detach(child)?.terminate()));
      throw error;
    } finally {
      for (const group of groups) group.interrupt = null;
    }
  }

  /** Uses only the threads that it spawns. If an interruption terminates them, it fails and the failure is ignored. */
  async #startAll(children: readonly Child[]): Promise<Incarnation[]> {
    const incarnations = children.map((child): Incarnation => ({ child, thread: this.#launcher.spawn(child) }));
    // Threads are spawned and load their modules in parallel. Only the actors' own startup is ordered.
    await Promise.all(
      incarnations.map((incarnation) =>
        attributeFailure(incarnation, async () => {
          incarnation.child.declared = await incarnation.thread.load(incarnation.child.spec.startTimeoutMs);
        }),
      ),
    );
    for (const incarnation of incarnations)
      await attributeFailure(incarnation, () => incarnation.thread.start(incarnation.child.spec.startTimeoutMs));
    const isInterrupted = (): boolean => incarnations.some(({ child, thread }) => child.thread !== thread);
    if (!isInterrupted()) await this.#connections.connect(children);
    if (isInterrupted()) throw stopped();
    return incarnations;
  }

  /**
   * The first start fails if an actor does not become ready, or dies before all are ready and its group cannot back
   * off.
   */
  async #allReady(incarnations: readonly Incarnation[]): Promise<void> {
    const { clock } = this.#options;
    for (const incarnation of incarnations) {
      const { child, thread } = incarnation;
      await attributeFailure(incarnation, () => thread.ready(child.spec.startTimeoutMs));
      if (child.group.exceeded.action === 'cool-down') markRunning(child, clock.monotonicMs());
    }
    for (const { child } of incarnations) if (child.phase === 'starting') markRunning(child, clock.monotonicMs());
  }

  /**
   * Waits for restarted actors to become ready, in order. This runs outside the change queue: an actor may be waiting
   * for a peer that dies, and would otherwise block the restart of that peer.
   */
  async #getReady(incarnations: readonly Incarnation[]): Promise<void> {
    for (const incarnation of incarnations) {
      const { child, thread } = incarnation;
      if (child.thread !== thread) continue;
      try {
        await thread.ready(child.spec.startTimeoutMs);
        if (child.thread === thread) this.#serves(child);
      } catch (error) {
        this.#change(child, () => this.#end(incarnation, failureOf(error)));
      }
    }
  }

  #serves(child: Child): void {
    markRunning(child, this.#options.clock.monotonicMs());
    const { recoveryMs, incarnation, spec } = child;
    if (recoveryMs !== null) this.#metrics.recovery.observe({ actor: spec.name }, recoveryMs / 1_000);
    this.#options.log.info(
      { child: spec.name, incarnation, recovery_ms: recoveryMs },
      incarnation > 1 ? 'actor is running again' : 'actor is running',
    );
    this.#main.emitChanges(this.#active());
  }

  /** Terminates an incarnation that failed to start or connect, unless its death was already handled. */
  async #end(incarnation: Incarnation, death: Death): Promise<void> {
    if (incarnation.child.thread !== incarnation.thread || this.#stopping) return;
    const group = this.#groupOf(incarnation.child);
    await new Promise<unknown>((resolve) => {
      group.interrupt = resolve;
      void this.#detach(incarnation.child)?.terminate().then(resolve);
    });
    group.interrupt = null;
    if (!this.#stopping) this.#dead(incarnation, death);
  }

  async #takeDown(children: readonly Child[]): Promise<void> {
    const { clock, log, deliveries } = this.#options;
    for (const child of [...children].reverse()) {
      await this.#drain([child]);
      const { name, shutdownMs } = child.spec;
      const dueMs = clock.monotonicMs() + shutdownMs;
      await this.#detach(child)?.stop(shutdownMs);
      // A node's actors recover from their journals.
      if (deliveries && clock.monotonicMs() >= dueMs) log.warn({ child: name }, 'actor did not stop within shutdownMs');
    }
  }

  /** A command does this before it queues its change, because the handlers may need a peer that has to restart. */
  async #drain(children: readonly Child[]): Promise<void> {
    const ends = children.map(({ spec: { name }, incarnation }) => ({ name, incarnation }));
    for (const end of ends.reverse()) await this.#options.deliveries?.drain(end);
  }

  async #retire(child: Child): Promise<void> {
    await this.#takeDown([child]);
    child.phase = 'ended';
    child.lostMs = null;
    this.#main.emitChanges([child]);
    this.#replaceOthers(this.#groupOf(child).children, 'ACTOR_KILLED');
  }

  /** Restarts the members that were waiting to restart with an actor which has now ended. */
  #replaceOthers(members: readonly Child[], code: string): void {
    const other = members.find(({ phase }) => phase === 'down');
    if (other) this.#change(other, () => this.#replace(other, code));
  }

  #detach(child: Child): ActorThread | undefined {
    return detach(child, this.#options.clock.monotonicMs());
  }

  #onDeath(child: Child, thread: ActorThread, death: Death): void {
    if (this.#stopping && death.selfInflicted) this.#options.onDeath?.(child.spec.name, death, false);
    // A thread that was stopped deliberately has already been detached from the child.
    if (child.thread !== thread || this.#stopping) return;
    if (child.phase === 'starting') {
      this.#groupOf(child).interrupt?.(new StartFailure({ child, thread }, death));
      return;
    }
    this.#detach(child);
    this.#dead({ child, thread }, death);
  }

  /** Records a death and applies the restart policy: restart now, after a backoff, or not at all. */
  #dead(incarnation: Incarnation, death: Death): void {
    const { child } = incarnation;
    const { log } = this.#options;
    const decision = decide(child, death);
    const recorded = this.#records.record(incarnation, death, decision.description);
    markDead(child, recorded);
    const { code, message } = death.reason;
    const { report } = recorded;
    const fields = { child: child.spec.name, code, reason: message, report, decision: decision.description };
    if (death.selfInflicted) log.error(fields, 'actor died');
    else log.warn(fields, 'actor was terminated');
    this.#carryOut(child, decision, code);
    this.#main.emitChanges(this.#active());
    this.#options.onDeath?.(child.spec.name, death, !this.#stopping && child.isActive && child.phase !== 'ended');
  }

  #carryOut(child: Child, decision: Decision, code: string): void {
    switch (decision.action) {
      case 'replace':
        this.#replaceAfter(child, decision.waitMs, code);
        return;
      case 'cool-down':
        this.#change(child, () => this.#coolDown(this.#groupOf(child), decision.cooldownMs, code));
        return;
      case 'leave':
        child.phase = 'ended';
        return;
      case 'give-up':
        this.#fail(decision.reason);
    }
  }

  #replaceAfter(child: Child, waitMs: number, code: string): void {
    const replace = (): void => {
      child.phase = 'down';
      this.#change(child, () => this.#replace(child, code));
    };
    if (waitMs === 0) {
      replace();
    } else {
      child.phase = 'waiting';
      child.cancelWait = this.#options.clock.after(waitMs, replace);
    }
  }

  /** Stops a group and starts it again after its backoff. */
  async #coolDown(group: Group, cooldownMs: number, code: string): Promise<void> {
    if (this.#stopping) return;
    const members = group.children.filter(({ phase }) => phase !== 'ended');
    await this.#takeDown(members);
    if (this.#stopping) return;
    for (const child of members) {
      child.budget.reset();
      child.phase = 'resting';
    }
    this.#main.emitChanges(this.#active());
    this.#metrics.resting.set({ group: group.spec.name }, 1);
    group.cancelWake?.();
    group.cancelWake = this.#options.clock.after(cooldownMs, () => {
      this.#awake(group);
      const cooledDown = members.find(({ phase }) => phase === 'down');
      if (cooledDown) this.#change(cooledDown, () => this.#replace(cooledDown, code));
    });
  }

  /** Ends the backoff of a group, because one of its actors is being started. */
  #awake(group: Group): void {
    group.cancelWake?.();
    group.cancelWake = null;
    this.#metrics.resting.set({ group: group.spec.name }, 0);
    for (const child of group.children) if (child.phase === 'resting') child.phase = 'down';
  }

  /** Restarts an actor, its dependents and any other actor of its group that is down. */
  async #replace(child: Child, code: string): Promise<void> {
    if (this.#stopping || !child.isActive || (code !== 'ORDERED' && child.phase !== 'down')) return;
    const group = this.#groupOf(child);
    if (group.cancelWake) this.#awake(group);
    const affected = restartSet(group.children, child);
    await this.#takeDown(affected);
    this.#main.emitChanges(this.#active());
    for (const { spec } of affected) this.#metrics.restarts.inc({ actor: spec.name, reason: code });
    await this.#revive(group, affected);
  }

  /** Starts members of a group again. If one of them fails, that counts as its crash. */
  async #revive(group: Group, members: readonly Child[]): Promise<void> {
    try {
      await this.#bringUp([group], members, async (incarnations) => {
        for (const incarnation of incarnations) incarnation.child.phase = 'readying';
        void this.#getReady(incarnations);
      });
    } catch (error) {
      if (this.#stopping || members.some(({ isActive }) => !isActive)) return;
      if (!(error instanceof StartFailure)) throw error;
      // The other members are down again. They restart with the failed actor, or without it if it has ended.
      this.#dead(error.incarnation, error.death);
      if (error.incarnation.child.phase === 'ended') this.#replaceOthers(members, error.death.reason.code);
    }
  }
}

function hasNoParent({ spec }: Child): boolean {
  return spec.parent === undefined;
}

function notBack({ spec, phase }: Child): CodedError {
  return new CodedError('ACTOR_DOWN', `${spec.name} did not come back (state: ${phase}). See its crash report.`, {
    name: spec.name,
    phase,
  });
}

function stopped(): CodedError {
  return new CodedError('SUPERVISOR_STOPPED', 'the actors were stopped while they were starting');
}
