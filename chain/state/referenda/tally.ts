import type { Bond } from '../bond.ts';
import { shareValue } from '../delegation/shares.ts';
import { VOTE_OPTIONS } from '../delegation/vote-option.ts';
import type { Referendum, Tally } from './referendum.ts';

/** `no_quorum` burns the deposit. The others return it. */
export type TallyOutcome = 'passed' | 'rejected' | 'no_quorum';

/**
 * Counts a referendum's votes. A validator votes for the shares whose owners have not.
 * @param validators every staked validator, paused and unstaking ones too
 */
export function tallyVotes(id: bigint, validators: Iterable<{ selfStake: bigint; bond: Bond | undefined }>): Tally {
  const tally = { yes: 0n, no: 0n, abstain: 0n, total: 0n };
  for (const { selfStake, bond } of validators) {
    tally.total += selfStake + (bond?.tokens ?? 0n);
    const vote = bond?.votes.find((one) => one.id === id);
    if (bond === undefined || vote === undefined) continue;
    for (const option of VOTE_OPTIONS) tally[option] += shareValue(bond, vote[option]);
    const silentShares = bond.shares - vote.yes - vote.no - vote.abstain;
    if (vote.option !== null) tally[vote.option] += selfStake + shareValue(bond, silentShares);
  }
  return tally;
}

/** Only yes counts towards the quorum, so voting no never helps a proposal. */
export function tallyOutcome({ yes, no, total }: Tally, terms: Pick<Referendum, 'quorum' | 'threshold'>): TallyOutcome {
  if (yes === 0n || 100n * yes < BigInt(terms.quorum) * total) return 'no_quorum';
  return 100n * yes > BigInt(terms.threshold) * (yes + no) ? 'passed' : 'rejected';
}
