import type { Tip } from '#actors/pocket/persistence/protocol.ts';
import { EPOCH_ABSENT_AFTER_BLOCKS, type EpochSchedule, epochSchedule } from '#chain/consensus/epoch-schedule.ts';
import { ABSENT_AFTER_BLOCKS } from '#chain/consensus/leader-schedule.ts';
import type { ValidatorSet } from '#chain/consensus/validators.ts';
import { toHex } from '#chain/encoding/hex.ts';

/** What decides the leaders of one height, beside the validator set. */
export interface LeaderTable {
  /** Null up to and including the first block of protocol version 5. */
  readonly draws: EpochSchedule | null;
  /** Hex addresses. Empty before protocol version 4. */
  readonly absent: ReadonlySet<string>;
}

/** Built once for each tip, so that no message costs a pass over the validators. */
export interface LeaderTables {
  readonly current: LeaderTable;
  /** For the next height, as far as the tip shows it. */
  readonly next: LeaderTable;
  /** The validators that will be absent at the next height, unless this height's header has their votes. */
  readonly doubtful: ReadonlySet<string>;
  /** A cache: `next`, corrected by the header of a block of this height. */
  afterBlock: { readonly hash: Uint8Array; readonly table: LeaderTable } | null;
}

/** @param validators the set of the height after the tip */
export function buildLeaderTables(tip: Tip, validators: ValidatorSet): LeaderTables {
  const { epoch } = tip;
  const draws = epoch && epoch.number > 0n ? epochSchedule(epoch, validators) : null;
  // An epoch's last block takes the next seed from its parent, so the next leaders do not depend on that block.
  const nextDraws =
    epoch?.lastHeight === tip.height + 1n
      ? epochSchedule({ seed: tip.beacon ?? tip.blockHash, leaders: epoch.nextLeaders }, validators)
      : draws;
  return {
    current: { draws, absent: findMissing(tip, absenceLimit(draws)) },
    next: { draws: nextDraws, absent: findMissing(tip, absenceLimit(nextDraws)) },
    doubtful: findMissing(tip, absenceLimit(nextDraws) - 1),
    afterBlock: null,
  };
}

/** Rules L2 and L8. The missed blocks from which a validator is absent. */
function absenceLimit(draws: EpochSchedule | null): number {
  return draws ? EPOCH_ABSENT_AFTER_BLOCKS : ABSENT_AFTER_BLOCKS;
}

/** The hex addresses of the validators that have missed at least this many blocks in a row. */
export function findMissing({ validators, missedBlocks }: Tip, blocks: number): Set<string> {
  const missing = validators.filter((_, index) => (missedBlocks?.[index] ?? 0) >= blocks);
  return new Set(missing.map(({ address }) => toHex(address)));
}
