import { max } from '../encoding/bigint.ts';
import { hasRule } from './versions.ts';

/**
 * A proposer can leave a vote out of its certificate, so only the length of a run of misses proves downtime. A third of
 * the stake can fake a run of 5 at one block in five, and a run of 500 at one in 10^20.
 */
const LOWEST_LIMIT = 500n;

/**
 * The consecutive missed blocks at which a validator is slashed.
 * @param configured the value of `validator_maximum_missed_blocks`
 */
export function missedBlocksLimit(version: number, configured: bigint): bigint {
  return hasRule(version, 'downtimeFloor') ? max(configured, LOWEST_LIMIT) : configured;
}
