import type { Registry } from 'prom-client';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';

export type CheckpointerMetrics = ReturnType<typeof checkpointerMetrics>;

export function checkpointerMetrics(registry: Registry) {
  const { counter, gauge } = metricFactory(registry, 'potoroo_checkpoint');
  return {
    height: gauge('height', 'Height of the newest complete IBC checkpoint'),
    lag: gauge(
      'lag_blocks',
      'Committed blocks above the newest complete IBC checkpoint. Transfers to other chains wait for it',
    ),
    incomplete: gauge('incomplete', 'Heights whose checkpoint votes are still being collected'),
    held: gauge('held_votes', 'Unverified checkpoint votes that wait for their block'),
    votes: counter(
      'votes',
      'Checkpoint votes, by outcome (counted, unneeded, dropped, invalid, false). A false vote is reported as evidence',
      'outcome',
    ),
    abandoned: counter(
      'abandoned',
      'Heights whose checkpoint was given up without a quorum. A request for one opens it again',
    ),
    failures: counter(
      'failures',
      'Failed steps of the checkpointer, by step (load, sign, fetch, store, report) and error code',
      'step',
      'code',
    ),
  };
}
