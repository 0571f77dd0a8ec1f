import type { StakedActor } from '#api/routes/actors.ts';
import { MAX_PER_PAGE } from '#api/routes/fields.ts';
import { getReferendum, listReferendumVotes, type ValidatorVote } from '#api/routes/governance/referenda.ts';
import { listDelegations } from '#api/routes/holders/delegations.ts';
import { api } from '../api.ts';
import { isBonded } from './positions.ts';

type Option = ValidatorVote['option'];

/** How one part of a holder's stake votes. */
export interface StakeVote {
  /** The holder's vote for all delegations, a validator's vote for one of them, or the vote of the holder's validator. */
  readonly kind: 'own' | 'inherited' | 'validator';
  /** Empty for the holder's own vote. */
  readonly validator: string;
  readonly name: string;
  readonly option: Option | null;
  readonly stake: bigint;
}

/** @param endHeight null during the vote. The tally removes the votes, so an ended one is read from the block before */
export async function readOwnVotes(
  address: string,
  validators: readonly StakedActor[],
  id: number,
  endHeight: number | null,
): Promise<StakeVote[]> {
  const request = {
    delegator: address,
    height: endHeight === null ? undefined : endHeight - 1,
    per_page: MAX_PER_PAGE,
  };
  const { height, delegations } = await api.call(listDelegations, request);
  const { validator_votes = [] } = await api.call(getReferendum, { id, height });
  const voteOf = (kind: StakeVote['kind'], validator: string, name: string, stake: string): StakeVote => {
    const option = validator_votes.find((vote) => vote.validator === validator)?.option ?? null;
    return { kind, validator, name, option, stake: BigInt(stake) };
  };
  const owned = validators
    .filter(({ output_addr }) => output_addr === address)
    .map((one) => voteOf('validator', one.address, one.name ?? '', one.staked_amount));
  const bonded = delegations.filter(isBonded);
  const inherited = bonded.map((one) => voteOf('inherited', one.validator, one.validator_name ?? '', one.value));
  if (bonded.length === 0) return owned;
  const last = endHeight === null ? undefined : await readLastBlockVote(address, id, endHeight);
  const option = last ?? bonded[0]!.votes.find((vote) => vote.id === id)?.option;
  if (option === undefined) return [...inherited, ...owned];
  const stake = inherited.reduce((sum, one) => sum + one.stake, 0n);
  return [{ kind: 'own', validator: '', name: '', option, stake }, ...owned];
}

/** A delegator can still vote in the block of the tally. */
async function readLastBlockVote(address: string, id: number, endHeight: number): Promise<Option | undefined> {
  const { votes } = await api.call(listReferendumVotes, { id, per_page: MAX_PER_PAGE });
  return votes.find(({ voter, height }) => voter === address && height === endHeight)?.option;
}
