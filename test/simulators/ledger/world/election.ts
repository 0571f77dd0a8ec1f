import type { Validators } from '#actors/pocket/persistence/core/validators.ts';
import { drawLeader, EPOCH_ABSENT_AFTER_BLOCKS, epochSchedule } from '#chain/consensus/epoch-schedule.ts';
import { ABSENT_AFTER_BLOCKS, scheduledLeader } from '#chain/consensus/leader-schedule.ts';
import { type ValidatorSet, validatorSet } from '#chain/consensus/validators.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Epoch } from '#chain/state/epoch.ts';
import { memoize } from '../../kit/memoize.ts';
import type { Weights } from '../oracle/observation.ts';
import { KEYS } from './cast.ts';

/** What a state gives the leader schedule. The adversary changes copies, to see what it would gain. */
export interface Election {
  readonly set: ValidatorSet;
  readonly absent: ReadonlySet<string>;
  /** Null while the schedule of version 4 applies. */
  readonly epoch: Pick<Epoch, 'seed' | 'leaders'> | null;
}

export const electionOf = memoize((validators: Validators): Election => {
  const epoch = validators.epoch?.number ? validators.epoch : null;
  const absent = absentFrom(validators, epoch === null ? ABSENT_AFTER_BLOCKS : EPOCH_ABSENT_AFTER_BLOCKS);
  return { set: validators.active, absent, epoch };
});

export function absentFrom({ active, missedBlocks }: Validators, limit: number): Set<string> {
  return new Set(active.list.filter((_, at) => missedBlocks[at]! >= limit).map(({ address }) => toHex(address)));
}

export const scheduleOf = memoize(({ epoch, set }: Election) => epochSchedule(epoch!, set));

/** The hex address of a view's leader. */
export function realLeader(election: Election, height: bigint, round: number): string {
  const { set, absent, epoch } = election;
  if (epoch === null) return toHex(scheduledLeader(set, absent, height, round).address);
  return toHex(drawLeader(scheduleOf(election), absent, height, round).address);
}

export function withSet(election: Election, powers: Weights): Election {
  const members = [...powers].map(([hex, power]) => {
    const { address, publicKey } = KEYS.get(hex)!;
    return { address, publicKey, serviceUrl: '', power };
  });
  return { ...election, set: validatorSet(members) };
}
