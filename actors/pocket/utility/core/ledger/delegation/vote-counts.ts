import type { Bond, BondVote } from '#chain/state/bond.ts';
import type { Delegator } from '#chain/state/delegation/delegator.ts';

/** Invariant: during a vote, a bond's count for each option is the sum of the shares whose owners chose it. */

export function bondVote({ votes }: Bond, id: bigint): BondVote {
  return votes.find((vote) => vote.id === id) ?? { id, option: null, yes: 0n, no: 0n, abstain: 0n };
}

/** Replaces or inserts a vote, in the order of IDs. */
export function withVote<V extends { readonly id: bigint }>(votes: readonly V[], vote: V): V[] {
  return [...votes.filter(({ id }) => id < vote.id), vote, ...votes.filter(({ id }) => id > vote.id)];
}

/** Adds shares to the count of each of a delegator's votes. @param shares negative to take them away */
export function withCountedShares(bond: Bond, choices: Delegator['votes'], shares: bigint): Bond {
  let { votes } = bond;
  for (const { id, option } of choices) {
    const before = bondVote(bond, id);
    votes = withVote(votes, { ...before, [option]: before[option] + shares });
  }
  return { ...bond, votes: votes.filter(({ option, yes, no, abstain }) => option !== null || yes + no + abstain > 0n) };
}
