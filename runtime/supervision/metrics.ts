import type { Registry } from 'prom-client';
import { metricFactory } from '../metrics/metric-factory.ts';
import type { SupervisorMetrics } from './meters.ts';

/** A restart takes about as long as loading the actor's modules, and several times that on a busy machine. */
const RECOVERY_BUCKETS_S = [0.1, 0.2, 0.4, 0.7, 1, 1.5, 2.5, 5, 10, 30, 60];

/** Registers the supervisor's metrics. They set their own `actor` label. */
export function supervisorMetrics(registry: Registry): SupervisorMetrics {
  const { counter, gauge, histogram } = metricFactory(registry, 'potoroo');
  return {
    restarts: counter(
      'actor_restarts',
      'Actor restarts, by actor and by the error code that caused them',
      'actor',
      'reason',
    ),
    recovery: histogram(
      'actor_recovery_seconds',
      'Time from the death of an actor until it was running again',
      RECOVERY_BUCKETS_S,
      'actor',
    ),
    crashes: counter(
      'actor_crashes',
      'Actor crashes. Each has a report in the `crashes` directory of the home',
      'actor',
    ),
    deadLetters: counter(
      'actor_dead_letters',
      'Requests quarantined for crashing an actor twice. They are stored in the `dead-letters` directory of the home',
      'actor',
    ),
    rebinds: counter('actor_rebinds', 'Connections between two running actors that broke and were re-established'),
    resting: gauge(
      'supervisor_resting',
      '1 while a group of actors is backing off because one of them crashed too often',
      'group',
    ),
  };
}
