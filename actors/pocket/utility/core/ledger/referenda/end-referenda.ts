import { toHex } from '#chain/encoding/hex.ts';
import { type Referendum, referendumHeights } from '#chain/state/referenda/referendum.ts';
import { tallyOutcome, tallyVotes } from '#chain/state/referenda/tally.ts';
import type { BlockState } from '../block-state.ts';
import { STAKE_POOL } from '../delegation/validators.ts';
import type { StateView } from '../state-view.ts';

/** At the end of a block, tallies the votes that end with it and removes the referenda that expire, by ID. */
export function endReferenda(state: BlockState): void {
  const { referenda } = state.stakes;
  for (const period of referenda.index.open) {
    const { end, expiry } = referendumHeights(period);
    if (state.height === end) endVote(state, referenda.get(period.id));
    if (state.height !== expiry) continue;
    referenda.remove(period.id);
    referenda.record({ kind: 'expiry', id: period.id });
  }
}

/** The accounts whose deposits this block may return. */
export function dueDepositors({ stakes }: Pick<StateView, 'stakes'>, height: bigint): Uint8Array[] {
  return (stakes?.referenda.found ?? [])
    .filter((record) => record.kind === 'referendum')
    .filter((referendum) => referendumHeights(referendum).end === height)
    .map(({ submitter }) => submitter);
}

function endVote({ stakes, validators, pools, accounts }: BlockState, voted: Referendum): void {
  const { id, deposit, submitter, messages } = voted;
  const voters = validators
    .list()
    .map(({ address, stakedAmount }) => ({ selfStake: stakedAmount, bond: stakes.bond(address) }));
  const referendum = { ...voted, result: tallyVotes(id, voters) };
  const outcome = tallyOutcome(referendum.result, referendum);
  pools.add(STAKE_POOL, -deposit);
  if (outcome !== 'no_quorum')
    accounts.add(toHex(submitter), deposit, { reason: 'deposit_refund', detail: String(id) });
  if (outcome === 'passed' && messages.length > 0) stakes.referenda.put(referendum);
  else stakes.referenda.remove(id);
  stakes.referenda.record({ kind: 'tally', id, referendum, outcome });
}
