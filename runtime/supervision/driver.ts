/** Feeds events to the supervisor's core, and carries out its effects. It decides nothing. */

import { CodedError, toErrorRecord } from '../errors.ts';
import { ConnectionManager } from './connections.ts';
import type { Effect, Event, ThreadEvent } from './core/events.ts';
import { type Command, childrenOf, createState, haltOf, type State } from './core/state.ts';
import { nextWakeMs, step } from './core/step.ts';
import type { End } from './hooks.ts';
import { failureOf, type Incarnation } from './incarnation.ts';
import { Launcher } from './launcher.ts';
import type { MainActor } from './main-actor.ts';
import { NO_SUPERVISOR_METRICS, type SupervisorMetrics } from './meters.ts';
import { monitorThreads } from './monitor.ts';
import { DeathRecords } from './records/death-records.ts';
import { Reporter } from './reporter.ts';
import type { SupervisorOptions } from './supervisor-options.ts';
import { workerThreads } from './threads/thread.ts';

export class Driver {
  readonly state: State;
  readonly launcher: Launcher;
  readonly reporter: Reporter;
  readonly failure = Promise.withResolvers<CodedError>();
  readonly #options: SupervisorOptions;
  readonly #main: MainActor;
  readonly #metrics: SupervisorMetrics;
  readonly #connections: ConnectionManager;
  readonly #callers = new Map<Command, (error: CodedError | null) => void>();
  /** The first is being handled. A callback can cause further events, which wait for its step's other effects. */
  readonly #events: Event[] = [];
  #timer: { readonly dueMs: number; cancel(): void } | undefined;
  #stopMonitor: (() => void) | undefined;

  constructor(options: SupervisorOptions, main: MainActor) {
    const { groups, random, meters, threads = workerThreads } = options;
    this.#options = options;
    this.#main = main;
    this.state = createState(groups, random);
    this.#metrics = meters?.supervisorMetrics(main.host.registry) ?? NO_SUPERVISOR_METRICS;
    const names = [main.connectionEnd.name, ...childrenOf(this.state).map(({ spec }) => spec.name)];
    const records = new DeathRecords(options, names, this.#metrics);
    this.reporter = new Reporter(options, this.#metrics, records);
    this.#connections = new ConnectionManager(options, {
      main: main.connectionEnd,
      metrics: this.#metrics,
      current: () => this.current(),
      isHalted: () => haltOf(this.state) !== undefined,
      onUnresponsive: (culprit, error) => this.launcher.reportDeath(culprit, 'failed', failureOf(error)),
    });
    this.launcher = new Launcher(options, {
      threads,
      names,
      records,
      report: (incarnation, event) => this.#report(incarnation, event),
      portClosed: (name, peer, incarnation) => this.#connections.repair(name, peer, incarnation),
    });
  }

  /** The incarnations that are up, in start order. */
  current(): Incarnation[] {
    return childrenOf(this.state).flatMap((child) => this.launcher.current(child) ?? []);
  }

  command(command: Command): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#callers.set(command, (error) => (error ? reject(error) : resolve()));
      this.dispatch({ type: 'command', command });
    });
  }

  dispatch(event: Event): void {
    if (this.#events.push(event) > 1) return;
    for (const next of this.#events) {
      for (const effect of step(this.state, next, this.#options.clock.monotonicMs())) {
        try {
          this.#carryOut(effect);
        } catch (error) {
          this.fail(error);
        }
      }
    }
    this.#events.length = 0;
    this.#updateTimers();
  }

  /** An unexpected error is fatal, so that actors never stay down unnoticed. */
  fail(error: unknown): void {
    this.dispatch({ type: 'fail', reason: new CodedError('SUPERVISOR_FAILED', toErrorRecord(error).message) });
  }

  #carryOut(effect: Effect): void {
    const { hooks, onDeath } = this.#options;
    switch (effect.type) {
      case 'spawn':
        if (effect.cause !== null) this.#metrics.restarts.inc({ actor: effect.child.spec.name, reason: effect.cause });
        this.#load(this.launcher.spawn(effect.child));
        return;
      case 'start':
      case 'ready': {
        const incarnation = this.launcher.latest(effect.child);
        const call = incarnation.thread[effect.type](effect.child.spec.startTimeoutMs);
        this.#await(incarnation, call, () => ({ type: effect.type === 'start' ? 'started' : 'ready' }));
        return;
      }
      case 'connect': {
        const batch = effect.children.map((child) => this.launcher.latest(child));
        const connecting = this.#connections.connect(batch);
        for (const incarnation of batch) this.#await(incarnation, connecting, () => ({ type: 'connected' }));
        return;
      }
      case 'drain': {
        const incarnation = this.launcher.latest(effect.child);
        this.#await(incarnation, hooks!.drain(endOf(incarnation), effect), () => ({ type: 'drained' }));
        return;
      }
      case 'stop':
        void this.launcher.latest(effect.child).thread.stop(effect.child.spec.shutdownMs);
        return;
      case 'terminate':
        void this.launcher.latest(effect.child).thread.terminate();
        return;
      case 'serve':
        hooks?.serve(effect.child.spec.name, effect.instances);
        return;
      case 'died':
        if (effect.decision !== null)
          this.reporter.died(this.launcher.latest(effect.child), effect.death, effect.decision);
        onDeath?.(effect.child.spec.name, effect.death, effect.willRestart);
        return;
      case 'changed': {
        const { child, goal, from, to } = effect;
        const event = this.reporter.changed(effect);
        // Nobody is told of the first start, or of the final stop.
        if (event && !(from === 'starting' && to === 'running') && !haltOf(this.state)) this.#main.announce(event);
        hooks?.changed(child.spec.name, to, goal);
        return;
      }
      case 'removed':
        this.#connections.forget(effect.child);
        hooks?.removed(effect.child.spec.name);
        return;
      case 'reply':
        this.#callers.get(effect.command)!(effect.error);
        this.#callers.delete(effect.command);
        return;
      case 'give-up':
        this.failure.resolve(effect.reason);
    }
  }

  #load(incarnation: Incarnation): void {
    this.#await(incarnation, incarnation.thread.load(incarnation.child.spec.startTimeoutMs), (declared) => {
      incarnation.declared = declared;
      return { type: 'loaded', uses: declared.uses };
    });
  }

  /** Reports the outcome of a step in the life of an incarnation. */
  #await<T>(incarnation: Incarnation, call: Promise<T>, toEvent: (result: T) => ThreadEvent): void {
    call.then(
      (result) => this.#report(incarnation, toEvent(result)),
      (error: unknown) => this.launcher.reportDeath(incarnation, 'failed', failureOf(error)),
    );
  }

  #report({ child, number }: Incarnation, event: ThreadEvent): void {
    this.dispatch({ type: 'thread', child, incarnation: number, event });
  }

  #updateTimers(): void {
    const { clock, threads = workerThreads } = this.#options;
    if (haltOf(this.state)) this.#stopMonitor?.();
    else if (this.state.mode.is !== 'new')
      this.#stopMonitor ??= monitorThreads(() => this.current(), threads, this.#options, this.#main.delay);
    const dueMs = nextWakeMs(this.state);
    if (dueMs === (this.#timer?.dueMs ?? Infinity)) return;
    this.#timer?.cancel();
    const wake = (): void => {
      this.#timer = undefined;
      this.dispatch({ type: 'wake' });
    };
    this.#timer =
      dueMs === Infinity ? undefined : { dueMs, cancel: clock.after(Math.ceil(dueMs - clock.monotonicMs()), wake) };
  }
}

function endOf({ child, number }: Incarnation): End {
  return { name: child.spec.name, incarnation: number };
}
