/** In the order of their numbers on the wire, which begin at 1. */
export const VOTE_OPTIONS = ['yes', 'no', 'abstain'] as const;
export type VoteOption = (typeof VOTE_OPTIONS)[number];

/** Converts the count of each option. */
export function mapOptions<A, B>(counts: Record<VoteOption, A>, convert: (count: A) => B): Record<VoteOption, B> {
  return { yes: convert(counts.yes), no: convert(counts.no), abstain: convert(counts.abstain) };
}
