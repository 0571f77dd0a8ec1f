import type { Logger } from 'pino';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import type { PersistenceMetrics } from '../../metrics.ts';

/** The heights that are remembered of each kind. A forgotten one is reported again. */
const MAX_HEIGHTS = 1_024;

const MESSAGES = {
  block: 'a stored block is damaged, and is not served. Check the disk, and run `potoroo db check` for the repair',
  validator_change: 'a stored change of the validator set is damaged: fetching it from a peer. Check the disk',
};

/** Reports each damaged row once, however often peers request it. */
export class DamageLog {
  readonly heights = {
    block: new BoundedMap<bigint, true>(MAX_HEIGHTS),
    validator_change: new BoundedMap<bigint, true>(MAX_HEIGHTS),
  };
  readonly #log: Logger;
  readonly #metrics: PersistenceMetrics;

  constructor(log: Logger, metrics: PersistenceMetrics) {
    this.#log = log;
    this.#metrics = metrics;
  }

  /** @returns false if it was known */
  report(kind: keyof typeof MESSAGES, height: bigint): boolean {
    if (this.heights[kind].has(height)) return false;
    this.heights[kind].set(height, true);
    this.#metrics.damaged.inc({ kind });
    this.#log.error({ height }, MESSAGES[kind]);
    return true;
  }
}
