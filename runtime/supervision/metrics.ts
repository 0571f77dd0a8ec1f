import { Counter, Gauge, Histogram, type Registry } from 'prom-client';

/** A restart takes about as long as loading the actor's modules, and several times that on a busy machine. */
const RECOVERY_BUCKETS_S = [0.1, 0.2, 0.4, 0.7, 1, 1.5, 2.5, 5, 10, 30, 60];

/** Registers the supervisor's metrics. They set their own `actor` label. */
export function supervisorMetrics(registry: Registry) {
  const registers = [registry];
  return {
    restarts: new Counter({
      name: 'potoroo_actor_restarts_total',
      help: 'Actor restarts, by actor and by the error code that caused them',
      labelNames: ['actor', 'reason'] as const,
      registers,
    }),
    recovery: new Histogram({
      name: 'potoroo_actor_recovery_seconds',
      help: 'Time from the death of an actor until it was running again',
      labelNames: ['actor'] as const,
      buckets: RECOVERY_BUCKETS_S,
      registers,
    }),
    crashes: new Counter({
      name: 'potoroo_actor_crashes_total',
      help: 'Actor crashes. Each has a report in the `crashes` directory of the home',
      labelNames: ['actor'] as const,
      registers,
    }),
    deadLetters: new Counter({
      name: 'potoroo_actor_dead_letters_total',
      help: 'Requests quarantined for crashing an actor twice. They are stored in the `dead-letters` directory of the home',
      labelNames: ['actor'] as const,
      registers,
    }),
    rebinds: new Counter({
      name: 'potoroo_actor_rebinds_total',
      help: 'Connections between two running actors that broke and were re-established',
      registers,
    }),
    resting: new Gauge({
      name: 'potoroo_supervisor_resting',
      help: '1 while a group of actors is backing off because one of them crashed too often',
      labelNames: ['group'] as const,
      registers,
    }),
  };
}
export type SupervisorMetrics = ReturnType<typeof supervisorMetrics>;
