import { presentValidators } from '../../../chain/blocks/late-votes.ts';
import { STEP_PREPARE } from '../../../chain/consensus/consensus.ts';
import { ABSENT_AFTER_BLOCKS, scheduledLeader } from '../../../chain/consensus/leader-schedule.ts';
import { weightedRoundRobin } from '../../../chain/consensus/sortition.ts';
import { leaderOf, type Validator } from '../../../chain/consensus/validators.ts';
import { toHex } from '../../../chain/encoding/hex.ts';
import { nullIfInvalid } from '../../../chain/encoding/invalid-data.ts';
import { getKnownBlock, type State } from '../state.ts';

/** The leader schedule and the proposal times, under the tip's protocol version. */

type ScheduleState = Pick<State, 'settings' | 'validators' | 'tip'>;

/**
 * The leader of a view before any sortition candidate is known.
 * @param absent hex addresses; by default, those that are absent at the current height
 */
export function firstLeader(s: ScheduleState, height: bigint, round: number, absent = absentValidators(s)): Validator {
  const { settings, validators, tip } = s;
  if (tip.missedBlocks) return scheduledLeader(validators, absent, height, round);
  if (settings.election === 'round_robin') return leaderOf(validators, height, round);
  const entries = validators.list.map((validator) => ({ ...validator, stake: validator.power }));
  return validators.byAddress(toHex(weightedRoundRobin(entries, height, round).address))!;
}

/** Like `firstLeader`, for this or a later height. It is exact at the next one, unless the set changes. */
export function expectedLeader(s: State, height: bigint, round: number): Validator {
  return firstLeader(s, height, round, height > s.height ? absentAfterBlock(s) : absentValidators(s));
}

/** The hex addresses of the validators that have missed at least this many blocks. Empty before protocol version 4. */
export function absentValidators({ tip }: ScheduleState, blocks = ABSENT_AFTER_BLOCKS): Set<string> {
  const absent = tip.validators.filter((_, index) => (tip.missedBlocks?.[index] ?? 0) >= blocks);
  return new Set(absent.map(({ address }) => toHex(address)));
}

/** The header of this height's block shows who will be absent after it, before the block is committed. */
function absentAfterBlock(s: State): Set<string> {
  const doubtful = absentValidators(s, ABSENT_AFTER_BLOCKS - 1);
  if (doubtful.size === 0) return doubtful;
  const hash = s.decided?.qc.blockHash ?? s.lockedQc?.qc.blockHash ?? s.view.proposals.get(STEP_PREPARE)?.blockHash;
  const header = hash && getKnownBlock(s, hash)?.block.header;
  const present = header && nullIfInvalid(() => presentValidators(header));
  return present ? new Set([...doubtful].filter((address) => !present.has(address))) : absentValidators(s);
}

/**
 * When the leader proposes a new block: one interval after the parent. A parent timestamp in the future does not extend
 * the wait beyond the interval.
 */
export function proposalTimeMs(s: State, intervalMs: number): number {
  return Math.min(Number(s.tip.timestamp_ms) + s.setBackMs, s.view.enteredMs) + intervalMs;
}

/** When the next block is due. The interval depends on whether the mempool is empty. */
export function proposalDueMs(s: State): number {
  const { blockIntervalMs, emptyBlockIntervalMs } = s.settings;
  return proposalTimeMs(s, s.mempool > 0 ? blockIntervalMs : emptyBlockIntervalMs);
}
