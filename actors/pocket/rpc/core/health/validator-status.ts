import type { Uptime } from '#actors/pocket/consensus/protocol.ts';
import type { HealthCause } from '#api/health-reason.ts';
import type { ValidatorUptime } from '#api/routes/node.ts';

/** The node's own validator in the latest committed state. Heights are -1 where they do not apply. */
export interface OwnValidator {
  readonly stake: bigint;
  /** Consecutive blocks without its signature. */
  readonly missedBlocks: bigint;
  readonly pausedHeight: bigint;
  /** The height at which the stake is returned. */
  readonly unstakingHeight: bigint;
  /** Its output address, if the configuration shows that it is someone else's. */
  readonly foreignOutput?: string;
  readonly limits: ValidatorLimits;
}

/** The chain parameters that apply to it. */
export interface ValidatorLimits {
  readonly minimumStake: bigint;
  /** The limit in force, which can be above `validator_maximum_missed_blocks`. */
  readonly maxMissedBlocks: bigint;
  readonly maxPauseBlocks: bigint;
  readonly unstakingBlocks: bigint;
}

export const VALIDATOR_STATUSES = ['not_staked', 'active', 'paused', 'unstaking'] as const;

/** A commit needs only two thirds of the votes, so even a healthy validator can miss a few blocks in a row. */
const TOLERATED_MISSED_BLOCKS = 20n;
/** Scattered missed blocks are a problem from this number and this share of the recent blocks on. */
const SCATTERED_MISSES = { blocks: 10, share: 0.02 };

/** @param validator null if the node's key is not staked */
export function validatorStatus(validator: OwnValidator | null): (typeof VALIDATOR_STATUSES)[number] {
  if (validator === null) return 'not_staked';
  if (validator.unstakingHeight >= 0n) return 'unstaking';
  return validator.pausedHeight >= 0n ? 'paused' : 'active';
}

/** The health reason for a validator that needs attention, or null. */
export function validatorProblem(validator: OwnValidator): HealthCause | null {
  const { missedBlocks, pausedHeight, unstakingHeight, limits } = validator;
  if (unstakingHeight >= 0n)
    return { code: 'UNSTAKING', detail: `until height ${unstakingHeight}: ${unstakingCause(validator)}` };
  if (validator.foreignOutput)
    return { code: 'FOREIGN_OUTPUT', detail: `${validator.foreignOutput}: it is not in output_addresses` };
  if (pausedHeight >= 0n) {
    const detail = `since height ${pausedHeight}: unstaked after height ${pausedHeight + limits.maxPauseBlocks}`;
    return { code: 'PAUSED', detail };
  }
  const isMissing = missedBlocks >= TOLERATED_MISSED_BLOCKS || 2n * missedBlocks >= limits.maxMissedBlocks;
  if (!isMissing) return null;
  return { code: 'MISSED_BLOCKS', detail: `${missedBlocks} in a row: slashed and paused at ${limits.maxMissedBlocks}` };
}

/** The longest outage is left out: one that has ended, such as a restart, needs no action. */
export function uptimeProblem(uptime: Uptime): HealthCause | null {
  const { blocks, missed, longestOutage } = uptime;
  if (missed - longestOutage < Math.max(SCATTERED_MISSES.blocks, SCATTERED_MISSES.share * blocks)) return null;
  return { code: 'LOW_UPTIME', detail: `with ${missed} of the last ${blocks} blocks missed: ${listCauses(uptime)}` };
}

export function listCauses({ causes }: ValidatorUptime): string {
  return causes.map(({ cause, blocks }) => `${blocks} ${cause}`).join(', ');
}

/** The chain does not record the cause, but the two forced ones can be told from the state. */
function unstakingCause({ stake, pausedHeight, unstakingHeight, limits }: OwnValidator): string {
  if (stake < limits.minimumStake) return `slashed to ${stake} uPOKT, below the minimum of ${limits.minimumStake}`;
  const startHeight = unstakingHeight - limits.unstakingBlocks;
  const wasPausedTooLong = pausedHeight >= 0n && startHeight - pausedHeight > limits.maxPauseBlocks;
  return wasPausedTooLong
    ? `paused for more than ${limits.maxPauseBlocks} blocks`
    : 'requested by an unstake transaction';
}
