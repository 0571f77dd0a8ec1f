/** What a supervisor needs of metrics. A node passes those of node-meters.ts, so this file loads no package. */
import type { Registry } from 'prom-client';
import type { MeterThread } from '../actor/vitals/meters.ts';

type Labels<L extends string> = Record<L, string>;

export interface SupervisorMetrics {
  readonly restarts: { inc(labels: Labels<'actor' | 'reason'>): void };
  readonly recovery: { observe(labels: Labels<'actor'>, seconds: number): void };
  readonly crashes: { inc(labels: Labels<'actor'>): void };
  readonly deadLetters: { inc(labels: Labels<'actor'>): void };
  readonly rebinds: { inc(): void };
  readonly resting: { set(labels: Labels<'group'>, value: number): void };
}

/** The metrics of the main thread. */
export interface MainMeters {
  readonly meterThread: MeterThread;
  supervisorMetrics(registry: Registry): SupervisorMetrics;
}

const IGNORED = { inc: () => undefined, observe: () => undefined, set: () => undefined };

/** For the supervisor of `potoroo/actors`, whose metrics nothing could read. */
export const NO_SUPERVISOR_METRICS: SupervisorMetrics = {
  restarts: IGNORED,
  recovery: IGNORED,
  crashes: IGNORED,
  deadLetters: IGNORED,
  rebinds: IGNORED,
  resting: IGNORED,
};
