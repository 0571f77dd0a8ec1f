import type { DeclaredActor, SlowHandler } from '../actor/control.ts';
import { readThreadStats } from '../actor/vitals/flight-recorder.ts';
import type { Random } from '../random.ts';
import type { ActorOutage, ActorPhase, ActorStatus, ChildSpec, GroupSpec, LastDeath } from './child-spec.ts';
import { Watchdog, watchIntervalMs } from './limits/watchdog.ts';
import { RestartBudget } from './restart-budget.ts';
import type { ActorThread } from './threads/thread.ts';

/** One actor of the node, across all its incarnations. */
export interface Child {
  readonly spec: ChildSpec;
  readonly group: GroupSpec;
  readonly budget: RestartBudget;
  /** The configuration of its next incarnation. Initially that of `spec`. */
  config: unknown;
  incarnation: number;
  thread: ActorThread | undefined;
  /** Settles when the previous thread has exited, which can be some time after it was told to. */
  ended: Promise<unknown>;
  /** True once its thread has started the actor, which can then be connected to others. */
  isStarted: boolean;
  /** An injected fault: its next thread cannot be created. */
  failsNextStart: boolean;
  declared: DeclaredActor;
  watchdog: Watchdog;
  phase: ActorPhase;
  /** False for an on-demand actor that is not needed, whose phase is then `ended`, and for one that is being removed. */
  isActive: boolean;
  /** Cancels the pending restart of an actor that is `waiting` or `resting`. */
  cancelWait: () => void;
  /** When the current incarnation started. */
  bornMs: number;
  /** The time for which earlier incarnations were alive and responsive. */
  ranMs: number;
  /** When the actor last stopped running. Several incarnations can fail before one runs again. */
  lostMs: number | null;
  recoveryMs: number | null;
  lastDeath: LastDeath | null;
  outages: readonly ActorOutage[];
  slowHandler: SlowHandler | undefined;
}

/** More do not fit a timeline. `incarnation` still counts the older ones. */
const MAX_OUTAGES = 20;

const NOTHING_DECLARED: DeclaredActor = {
  uses: [],
  listens: [],
  observes: false,
  vocabulary: { tell: [], ask: [], event: {} },
};

export function createChild(spec: ChildSpec, group: GroupSpec, random: Random): Child {
  return {
    spec,
    group,
    budget: new RestartBudget(group.intensity, random),
    config: spec.config,
    incarnation: 0,
    thread: undefined,
    ended: Promise.resolve(),
    isStarted: false,
    failsNextStart: false,
    declared: NOTHING_DECLARED,
    watchdog: new Watchdog(spec.name, spec.limits),
    phase: spec.isOnDemand ? 'ended' : 'down',
    isActive: !spec.isOnDemand,
    cancelWait: () => undefined,
    bornMs: 0,
    ranMs: 0,
    lostMs: null,
    recoveryMs: null,
    lastDeath: null,
    outages: [],
    slowHandler: undefined,
  };
}

/** Detaches the thread from its child, so that its exit is not treated as a crash. */
export function detach(child: Child, nowMs: number): ActorThread | undefined {
  const { thread } = child;
  child.cancelWait();
  if (child.phase === 'running') child.lostMs = nowMs;
  if (thread) {
    const responsiveUntilMs = Math.min(nowMs, readThreadStats(thread.box).beatMs + watchIntervalMs(child.spec.limits));
    child.ranMs += Math.max(0, responsiveUntilMs - child.bornMs);
    child.ended = thread.died;
  }
  child.thread = undefined;
  child.slowHandler = undefined;
  child.isStarted = false;
  child.phase = 'down';
  return thread;
}

/** True if all of its limits apply. Other actors may block while they start. */
export function isWatched({ phase, spec }: Child): boolean {
  return phase === 'running' || (phase === 'readying' && spec.isGuest === true);
}

/** Marks the actor as running. */
export function markRunning(child: Child, nowMs: number): void {
  child.phase = 'running';
  child.recoveryMs = child.lostMs === null ? null : nowMs - child.lostMs;
  child.lostMs = null;
  const last = child.outages.at(-1);
  if (last?.recovery_ms === null)
    child.outages = child.outages.with(-1, { ...last, recovery_ms: child.recoveryMs ?? 0 });
}

export function markDead(child: Child, death: LastDeath): void {
  child.lastDeath = death;
  if (child.outages.at(-1)?.recovery_ms === null) return;
  child.outages = [...child.outages, { at_ms: death.at_ms, code: death.code, recovery_ms: null }].slice(-MAX_OUTAGES);
}

export function statusOf(child: Child, nowMs: number): ActorStatus {
  const { spec, group, thread, phase, incarnation, recoveryMs, lastDeath, slowHandler: slow } = child;
  const figures = thread && readThreadStats(thread.box);
  return {
    name: spec.name,
    group: group.name,
    dependents: spec.dependents,
    phase,
    up: phase === 'running',
    incarnation,
    restarts: Math.max(0, incarnation - 1),
    uptime_ms: thread ? nowMs - child.bornMs : null,
    recovery_ms: recoveryMs,
    lastDeath,
    ...(child.outages.length > 0 && { outages: child.outages }),
    silent_ms: figures && figures.beats > 0 ? Math.max(0, nowMs - figures.beatMs) : null,
    cpu_s: figures?.cpuSeconds ?? null,
    heap_bytes: figures?.heapBytes ?? null,
    live_heap_bytes: figures?.liveHeapBytes || null,
    external_bytes: figures?.externalBytes ?? null,
    delay_ms: figures?.delayMs ?? null,
    waiting: figures?.waiting ?? null,
    ...(slow && { slow_handler: { name: slow.name, waited_ms: Math.round(nowMs - slow.sinceMs) } }),
  };
}
