import { Counter, Gauge, type Registry } from 'prom-client';

export type CheckpointerMetrics = ReturnType<typeof checkpointerMetrics>;

export function checkpointerMetrics(registry: Registry) {
  const registers = [registry];
  return {
    height: new Gauge({
      name: 'potoroo_checkpoint_height',
      help: 'Height of the newest complete IBC checkpoint',
      registers,
    }),
    lag: new Gauge({
      name: 'potoroo_checkpoint_lag_blocks',
      help: 'Committed blocks above the newest complete IBC checkpoint. Transfers to other chains wait for it',
      registers,
    }),
    incomplete: new Gauge({
      name: 'potoroo_checkpoint_incomplete',
      help: 'Heights whose checkpoint votes are still being collected',
      registers,
    }),
    held: new Gauge({
      name: 'potoroo_checkpoint_held_votes',
      help: 'Unverified checkpoint votes that wait for their block',
      registers,
    }),
    votes: new Counter({
      name: 'potoroo_checkpoint_votes_total',
      help: 'Checkpoint votes, by outcome (counted, unneeded, dropped, invalid, false). A false vote is reported as evidence',
      labelNames: ['outcome'],
      registers,
    }),
    abandoned: new Counter({
      name: 'potoroo_checkpoint_abandoned_total',
      help: 'Heights whose checkpoint was given up without a quorum. A request for one opens it again',
      registers,
    }),
    failures: new Counter({
      name: 'potoroo_checkpoint_failures_total',
      help: 'Failed steps of the checkpointer, by step (load, sign, fetch, store, report) and error code',
      labelNames: ['step', 'code'],
      registers,
    }),
  };
}
