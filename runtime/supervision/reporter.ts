import { readThreadStats } from '../actor/vitals/flight-recorder.ts';
import type { ActorOutage, ActorStatus, LastDeath } from './child-spec.ts';
import type { Effect } from './core/events.ts';
import { type Child, publicPhaseOf } from './core/state.ts';
import type { Incarnation } from './incarnation.ts';
import type { ActorEvent } from './main-protocol.ts';
import type { SupervisorMetrics } from './meters.ts';
import type { DeathRecords } from './records/death-records.ts';
import type { SupervisorOptions } from './supervisor-options.ts';
import type { Death } from './threads/thread.ts';

/** More do not fit a timeline. `incarnation` still counts the older ones. */
const MAX_OUTAGES = 20;

/** What operators see of a child's past. No decision depends on it. */
interface History {
  /** When the actor last stopped running. Several incarnations can fail before one runs again. */
  lostMs: number | null;
  recoveryMs: number | null;
  lastDeath: LastDeath | null;
  outages: readonly ActorOutage[];
}

type Change = Extract<Effect, { type: 'changed' }>;

/** Turns what happens to the children into log lines, metrics, crash reports and their status. */
export class Reporter {
  readonly #options: Pick<SupervisorOptions, 'clock' | 'log'>;
  readonly #metrics: SupervisorMetrics;
  readonly #records: DeathRecords;
  readonly #histories = new WeakMap<Child, History>();

  constructor(options: Pick<SupervisorOptions, 'clock' | 'log'>, metrics: SupervisorMetrics, records: DeathRecords) {
    this.#options = options;
    this.#metrics = metrics;
    this.#records = records;
  }

  died(incarnation: Incarnation, death: Death, decision: string): void {
    const history = this.#historyOf(incarnation.child);
    history.lastDeath = this.#records.record(incarnation, death, decision);
    const { at_ms, code, message, report } = history.lastDeath;
    if (history.outages.at(-1)?.recovery_ms !== null)
      history.outages = [...history.outages, { at_ms, code, recovery_ms: null }].slice(-MAX_OUTAGES);
    const fields = { child: incarnation.child.spec.name, code, reason: message, report, decision };
    if (death.selfInflicted) this.#options.log.error(fields, 'actor died');
    else this.#options.log.warn(fields, 'actor was terminated');
  }

  /** Returns the event for other actors, which hear nothing of the phases of a start. */
  changed({ child, from, to, incarnation }: Change): ActorEvent | null {
    const history = this.#historyOf(child);
    const group = child.group.spec.name;
    if (from === to) return null;
    if (from === 'running') history.lostMs = this.#options.clock.monotonicMs();
    if (to === 'ended') history.lostMs = null;
    if (from === 'resting' || to === 'resting') this.#metrics.resting.set({ group }, Number(to === 'resting'));
    // A stuck guest is `starting` at once.
    const phase = from === 'running' && to === 'starting' ? 'down' : to;
    if (phase === 'starting' || phase === 'readying') return null;
    if (to === 'running' && from === 'readying') this.#recovered(child, history);
    const reason = history.lastDeath?.code ?? '';
    return { name: child.spec.name, group, phase, restarts: Math.max(0, incarnation - 1), reason };
  }

  /** @param current its incarnation, if it is up */
  statusOf(child: Child, current: Incarnation | undefined): ActorStatus {
    const { spec, group, incarnation } = child;
    const { recoveryMs, lastDeath, outages } = this.#historyOf(child);
    const [nowMs, phase] = [this.#options.clock.monotonicMs(), publicPhaseOf(child)];
    const [figures, slow] = [current && readThreadStats(current.thread.box), current?.slowHandler];
    return {
      name: spec.name,
      group: group.spec.name,
      dependents: spec.dependents,
      phase,
      up: phase === 'running',
      incarnation,
      restarts: Math.max(0, incarnation - 1),
      uptime_ms: current ? nowMs - current.bornMs : null,
      recovery_ms: recoveryMs,
      lastDeath,
      ...(outages.length > 0 && { outages }),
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

  #recovered({ spec, incarnation }: Child, history: History): void {
    const { clock, log } = this.#options;
    const recoveryMs = history.lostMs === null ? null : clock.monotonicMs() - history.lostMs;
    const last = history.outages.at(-1);
    Object.assign(history, { recoveryMs, lostMs: null });
    if (last?.recovery_ms === null)
      history.outages = history.outages.with(-1, { ...last, recovery_ms: recoveryMs ?? 0 });
    if (recoveryMs !== null) this.#metrics.recovery.observe({ actor: spec.name }, recoveryMs / 1_000);
    const fields = { child: spec.name, incarnation, recovery_ms: recoveryMs };
    log.info(fields, incarnation > 1 ? 'actor is running again' : 'actor is running');
  }

  #historyOf(child: Child): History {
    return this.#histories.getOrInsert(child, { lostMs: null, recoveryMs: null, lastDeath: null, outages: [] });
  }
}
